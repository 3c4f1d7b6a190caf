"""Types for the desired and observed state of files and units, shared by all planners."""

from __future__ import annotations

import typing


class File(typing.TypedDict):
    path: str
    owner: str
    group: str
    mode: str


class WantedFile(File, total=False):
    # Without content, the path is a directory.
    content: str | None
    secret_content: str | None
    absent: bool
    unit: bool
    manager: bool
    unless_container: bool


class FoundFile(typing.TypedDict):
    kind: str
    text: str | None
    owner: str
    group: str
    mode: str
    mtime: float


class _Unit(typing.TypedDict):
    load: str
    active: str
    enabled: str
    # The unit needs a daemon-reload.
    reload: bool


class UnitState(_Unit):
    pid: int
    # Unix time, or 0 if the unit is not running.
    started: float
    # A phrase that names the running executable or library that an upgrade replaced on disk, or "".
    replaced: str


class UnitOfAnyKind(_Unit):
    since: float
    # Automatic restarts since the last manual start.
    restarts: int
