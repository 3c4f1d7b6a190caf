"""Make sure that logrotate runs, and that exactly one of its rules covers a log file."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import re
import shlex
from collections.abc import Iterable
from dataclasses import dataclass

from . import fs, systemd
from .files import File
from .safety import HARMLESS, Step
from .systemd import UnitState

TIMER = "logrotate.timer"
DIRECTORY = "/etc/logrotate.d"
NO_RULE = f"no rule in {DIRECTORY} covers it"
# The files in DIRECTORY that logrotate skips (tabooext in logrotate.conf(5)).
_IGNORED = re.compile(r"(~|,v|\.(bak|cfsaved|disabled|swp|dpkg-\w+|ucf-\w+|rpm\w+))$")
# A rule starts with its glob patterns, on one or more lines, and ends with a brace on its own line.
_RULE = re.compile(r"""^\s*(["']?/[^{}]*)\{.*?^\s*\}""", re.MULTILINE | re.DOTALL)


@dataclass(frozen=True)
class StartTimer(Step[object, object, object]):
    code, hazard = "UNIT_START", HARMLESS

    def describe(self) -> str:
        return f"enable and start {TIMER}"

    def apply(self, target: object) -> None:
        systemd.run_systemctl("enable", TIMER)
        systemd.run_systemctl("start", TIMER)


def plan_timer(timer: UnitState) -> list[StartTimer]:
    """The roles install packages without starting their units. A masked timer is the operator's decision."""
    return [StartTimer()] if timer.load == "loaded" and (timer.active, timer.enabled) != ("active", "enabled") else []


def _list_patterns(text: str) -> list[str]:
    patterns = []
    for rule in _RULE.findall(re.sub(r"(?m)^\s*#.*", "", text)):
        with contextlib.suppress(ValueError):
            patterns += [word for word in shlex.split(rule) if word.startswith("/")]
    return patterns


def find_rules(log: str, directory: str = DIRECTORY) -> list[str]:
    """Return the files that have a rule for a log file, in `directory` or as the logrotate.conf next to it."""
    return [
        path
        for path in (f"{os.path.dirname(directory)}/logrotate.conf", *fs.glob(f"{directory}/*"))
        if not _IGNORED.search(path)
        and any(fs.matches_glob(log, each) for each in _list_patterns(fs.read_text_or_empty(path)))
    ]


def omit_duplicate_rules(wanted: Iterable[File], log: str, expects_rule: bool) -> list[File]:
    """Return the managed files, with the rule for `log` absent if another one covers it, which logrotate rejects.

    `expects_rule` is whether a package that is not installed yet has such a rule.
    """

    def is_duplicate(file: File) -> bool:
        directory = os.path.dirname(file.path)
        is_rule = directory.endswith(DIRECTORY) and not file.absent
        return is_rule and (expects_rule or any(path != file.path for path in find_rules(log, directory)))

    return [dataclasses.replace(file, absent=True) if is_duplicate(file) else file for file in wanted]


def explain_unrotated(logs: Iterable[str]) -> dict[str, str]:
    """Return {log file: reason} for those that logrotate does not rotate."""
    timer = systemd.read_unit_state(TIMER) if (logs := list(logs)) else UnitState()
    if timer.load == "not-found":
        return dict.fromkeys(logs, "logrotate is not installed")
    if plan_timer(timer):
        return dict.fromkeys(logs, f"{TIMER} is stopped or disabled")
    return {log: NO_RULE for log in logs if timer.load == "loaded" and not find_rules(log)}
