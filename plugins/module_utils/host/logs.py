"""Read command output and log excerpts."""

from __future__ import annotations

import itertools
import os
import re
import subprocess
from collections.abc import Sequence

from . import fs, secrets
from .findings import Finding

SECONDS = 5
LINES = 8
LINE_LENGTH = 300
# Patroni logs these in every cycle (patroni/ha.py). The pattern is for Python and for `grep -E`.
IDLE_LINE = "INFO: (no action|Lock owner)"
# The number of a journal's last lines in which to look for other lines.
JOURNAL_LINES = 5000
# The process and the time, with which Redis and PostgreSQL begin a line.
_PREFIX = re.compile(r"^(\d+:[A-Z] \d+ \w+ \d+ [\d:.]+ [-.*#]|\d+-\d+-\d+ [\d:.]+ \S+ \[\d+\]) ")
_ERROR = re.compile(
    r"(?i)^\[\w+\] |^>>> "
    r"|\b(error|fatal|panic|fail\w*|can ?not|can't|could not|unable|denied|invalid|bad|wrong|short read)\b"
)
# Warnings, Redis's heading of an error, and the lines with which PostgreSQL follows one.
_NO_CAUSE = re.compile(
    r"^(\S+ )?WARNING|FATAL CONFIG FILE|HINT:|DETAIL:"
    r"|pg_ctl: could not start|due to startup process|system is starting up"
)
# Redis starts without an optional address, and PostgreSQL with any one address. Otherwise the next line ends the start.
_SURVIVED_BIND_ERROR = re.compile(
    r"(?m)^.*(TCP listening socket|could not bind IP).*\n(?!.*(Failed listening|could not create any TCP))"
)


def read_command_output(*words: str, seconds: float = SECONDS, text: str = "") -> str:
    """Return a command's standard output, or "" if it cannot be started or times out. `text` is its input."""
    try:
        done = subprocess.run(
            words,
            input=text,
            capture_output=True,
            text=True,
            errors="replace",
            check=False,
            timeout=seconds,
            env={**os.environ, "LC_ALL": "C"},
        )
    except (OSError, subprocess.TimeoutExpired):
        return ""
    return done.stdout


def read_journal(unit: str, lines: int, seconds: float = SECONDS) -> str:
    """Return the last lines of a unit's journal, without those that report no event."""
    # --unit omits why systemd could not start a program, if journald got that line after the process had ended.
    matches = (
        [f"_SYSTEMD_UNIT={unit}", "+", f"UNIT={unit}", "_UID=0"] if unit.endswith(".service") else [f"--unit={unit}"]
    )
    command = ["journalctl", "--no-pager", "--output=cat", f"--lines={JOURNAL_LINES}", *matches]
    found = read_command_output(*command, seconds=seconds).splitlines()
    return "\n".join([line for line in found if not re.search(IDLE_LINE, line)][-lines:])


def read_file_tail(path: str, size: int = 4096, user: str | None = None) -> str:
    """Return the last `size` bytes of a file as text, or "" if it is unsafe or unreadable (for `user`, if given)."""
    try:
        with fs.as_user(user), fs.open(path, "rb") as file:
            file.seek(0, os.SEEK_END)
            file.seek(max(0, file.tell() - size))
            return file.read().decode(errors="replace")
    except (OSError, ValueError, fs.UnsafePath):
        return ""


def extract_last_lines(text: str) -> list[str]:
    """Return the last non-blank lines, truncated and with secrets masked."""
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    return [secrets.mask_log_line(line)[:LINE_LENGTH] for line in lines[-LINES:]]


def strip_time(line: str) -> str:
    return _PREFIX.sub("", line)


def find_cause(lines: Sequence[str]) -> str:
    """Return the log line that explains why a program has ended, without its time, or "" if none reports an error.

    It is the first of the last consecutive errors. The program has survived earlier ones, and warnings.
    """
    output = "\n".join(text for text in map(strip_time, lines) if not _NO_CAUSE.search(text))
    output = _SURVIVED_BIND_ERROR.sub("", output)
    # Redis logs this before it loads its data (main() in src/server.c).
    output = output.rpartition("Server initialized\n")[2]
    # Redis quotes a rejected directive, and gives the reason on the next line (loadServerConfigFromString).
    output = re.sub(r"(?m)^(>>> .*)\n", r"\1: ", output)
    # A message with a code is the start guard's. It stands alone, because the start may have continued after it.
    texts = re.sub(r"(?m)^\[\w+\] .*\n", r"\g<0>\n", output).splitlines()
    groups = itertools.groupby(texts, lambda text: bool(_ERROR.search(text)))
    return ["", *(next(group) for is_error, group in groups if is_error)][-1]


def find_excerpt(error: BaseException | None) -> list[str]:
    """Return the value `log` of the finding in an exception, or in the exceptions that led to it."""
    while error:
        for each in error.args:
            if isinstance(each, Finding) and isinstance(lines := each.values.get("log"), list):
                return lines
        error = error.__cause__ or error.__context__
    return []
