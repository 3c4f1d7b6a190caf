"""Types for the desired state, the observed state and the steps of the systemd_units module."""

from __future__ import annotations

import typing

from ..host.contract import FoundFile, UnitOfAnyKind, WantedFile

# Time limit for helper commands, such as validators.
COMMAND_TIMEOUT_SECONDS = 300


class Unit(typing.TypedDict):
    name: str
    files: list[str]
    reloads: list[str]
    ready: str
    check_command: list[str]
    absent: bool


class Check(typing.TypedDict):
    command: list[str]
    files: list[str]


class Want(typing.TypedDict):
    files: list[WantedFile]
    users: list[str]
    units: list[Unit]
    remove_unlisted: list[str]
    only_if_exists: str | None
    ownership_marker: str | None
    checks: list[Check]
    requires_packages: bool
    checks_exporters: bool
    packages: list[str]
    claims: dict


class State(UnitOfAnyKind):
    reloaded: float
    # The unit is in a crash loop and does not respond, although systemd reports it as active between crashes.
    ends: bool
    # The unit's `check_command` succeeds.
    intact: bool


class Have(typing.TypedDict):
    files: dict[str, FoundFile | None]
    users: list[str]
    units: dict[str, State]
    # Existing paths that match `remove_unlisted`.
    swept: list[str]
    # {path: backup path} for unmanaged files that exist before the first run.
    aside: dict[str, str]


class _Do(typing.TypedDict):
    do: str


_For = typing.TypedDict("_For", {"for": str}, total=False)


class Step(_Do, _For, total=False):
    path: str
    to: str
    unit: str
    file: WantedFile
