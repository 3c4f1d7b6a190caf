"""The desired state of auxiliary systemd units, such as exporters and timers, with their files and users."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Annotated

from ..host.backup_repository import DirectorySpec
from ..host.claims.spec import Claims
from ..host.files import File
from ..host.haproxy import ProxiedDeployment
from ..host.records import OPAQUE, FilePath

# Time limit for helper commands, such as validators.
COMMAND_TIMEOUT_SECONDS = 300


@dataclass(frozen=True)
class Unit:
    name: str
    # Paths or globs whose change restarts the unit, and paths whose change reloads it.
    files: list[str] = field(default_factory=list)
    reloads: list[str] = field(default_factory=list)
    # An HTTP URL that responds once the unit is ready.
    ready: str = ""
    # Verifies the unit's effect. If it fails, the unit is reloaded.
    check_command: list[str] = field(default_factory=list)
    absent: bool = False
    # Those of `files` in which another order of a line's words needs no restart.
    unordered_files: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Check:
    """A command that validates the new files whose paths start with one of `files`."""

    command: list[str]
    files: list[str]


@dataclass(frozen=True)
class ProxyTrial:
    """A test of the new haproxy.cfg at the path `config`, run as `user`. `service` is redis or citus."""

    service: str
    config: str
    user: str
    deployments: list[ProxiedDeployment] = field(default_factory=list)
    timeout_seconds: int = 20


@dataclass(frozen=True)
class ProxyListeners:
    """The haproxy.cfg at the path `config` must keep its ports in use, unless `confirm` has the inventory `host`."""

    config: str
    host: str
    confirm: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Removal:
    """Units to stop, and globs to delete in order. The units are Cistern's only while the last path exists."""

    units: list[str]
    paths: list[str]


@dataclass(frozen=True)
class UnitsSpec:
    """The options of the module systemd_units, which documents them."""

    files: Sequence[File]
    users: list[str] = field(default_factory=list)
    units: list[Unit] = field(default_factory=list)
    remove_unlisted: list[str] = field(default_factory=list)
    recreated: list[str] = field(default_factory=list)
    keep_foreign: list[str] = field(default_factory=list)
    only_if_exists: FilePath | None = None
    ownership_marker: FilePath | None = None
    checks: list[Check] = field(default_factory=list)
    requires_packages: bool = False
    checks_exporters: bool = False
    bus_table: str = ""
    packages: list[str] = field(default_factory=list)
    claims: Annotated[Claims, OPAQUE] | None = None
    removals: list[Removal] = field(default_factory=list)
    only_sections: dict[str, list[str]] = field(default_factory=dict)
    proxy_trial: Annotated[ProxyTrial, OPAQUE] | None = None
    proxy_listeners: Annotated[ProxyListeners, OPAQUE] | None = None


@dataclass(frozen=True)
class HostRequest:
    """The options of the module observe, which documents them."""

    packages: list[str] = field(default_factory=list)
    files: list[str] = field(default_factory=list)
    claims: Annotated[Claims, OPAQUE] | None = None
    cache: UnitsSpec | None = None
    backup: UnitsSpec | None = None
    node_backup: UnitsSpec | None = None
    backup_directory: Annotated[DirectorySpec, OPAQUE] | None = None
    node_backup_directory: Annotated[DirectorySpec, OPAQUE] | None = None
    pgbouncer: UnitsSpec | None = None
    exporters: UnitsSpec | None = None
    firewall: UnitsSpec | None = None
    bus: UnitsSpec | None = None
