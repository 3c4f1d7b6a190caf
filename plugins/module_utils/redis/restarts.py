"""The reasons for restarting a Redis instance or a Sentinel, and the rules that apply to both."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from ..host import files
from ..host.files import File, FileState
from ..host.systemd import UnitState
from .configuration import format_setting


@dataclass(frozen=True)
class RestartReason:
    """A setting with its old and new value, or a phrase without values. It appears in results, so it has no secrets."""

    name: str
    before: str | None = None
    after: str | None = None

    @staticmethod
    def for_setting(name: str, before: str | None, after: str) -> RestartReason:
        return RestartReason(name, format_setting(name, before), format_setting(name, after))

    def __str__(self) -> str:
        return self.name if self.after is None else f"{self.name}: {self.before} -> {self.after}"

    @property
    def changes_endpoint(self) -> bool:
        """Whether the setting is a port or a bind address, so that the server is unreachable at the new one."""
        return self.after is not None and not {"port", "bind"}.isdisjoint(self.name.split("-"))


REQUESTED = RestartReason("requested")


def format_reasons(reasons: Iterable[RestartReason]) -> str:
    return ", ".join(map(str, reasons))


def find_mtime_to_keep(file: File, found: FileState | None) -> float | None:
    """Return a file's current mtime if its change does not affect the process, or None. A newer one means a restart."""
    if not found or not file.needs_restart or file.absent:
        return None
    return found.mtime if _list_process_settings(file.text) == _list_process_settings(found.text) else None


def _list_process_settings(text: str | None) -> list[str]:
    """Omit comments, and the sections of a unit file that a daemon-reload applies."""
    return files.strip_comments(re.sub(r"(?ms)^\[(Unit|Install)\]$.*?(?=^\[|\Z)", "", text or ""))


def find_upgrade_reasons(installed: str, running: str | None, unit: UnitState) -> list[RestartReason]:
    """Return the reason to restart a process whose program or libraries were upgraded, or []."""
    if installed != running:
        return [RestartReason("version", running, installed)]
    return [RestartReason(f"{unit.replaced} was replaced by an upgrade")] if unit.replaced else []


def find_unit_file_reasons(
    wanted: Iterable[File], observed: Mapping[str, FileState | None], unit: UnitState
) -> list[RestartReason]:
    """Return a reason for each unit file that is about to change, or that changed after the process started."""
    reasons = []
    for file in wanted:
        found = observed.get(file.path)
        changes = files.list_differences(file, found) and find_mtime_to_keep(file, found) is None
        if file.needs_restart and (changes or (found and found.mtime > unit.started)):
            reasons.append(RestartReason(file.path))
    return reasons
