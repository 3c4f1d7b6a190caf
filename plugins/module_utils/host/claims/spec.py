"""The ports, directories, units, addresses and names that a run requires on one machine ("claims").

In each claim, `variable` is a variable's name, and `label` is that name with its location in the inventory.
"""

from __future__ import annotations

from dataclasses import dataclass, field


@dataclass(frozen=True)
class PortClaim:
    label: str
    variable: str
    port: int
    addresses: list[str]


@dataclass(frozen=True)
class DirectoryClaim:
    label: str
    variable: str
    path: str


@dataclass(frozen=True)
class UnitClaim:
    """The expected command of a unit. Only Redis units have `conf`, `user` and `variables`."""

    label: str
    unit: str
    program: str
    conf: str = ""
    user: str = ""
    # The variable to suggest for each command-line option. The key "" is a format string for all other options.
    variables: dict[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class BindClaim:
    label: str
    variable: str
    addresses: list[str]
    is_list: bool = True


@dataclass(frozen=True)
class Prerequisite:
    """A file that another playbook, `made_by`, must have created."""

    path: str
    made_by: str


@dataclass(frozen=True)
class Takeover:
    """A packaged monitoring service that the operator may have set up. It is Cistern's once `marker` exists."""

    unit: str
    marker: str
    # Globs of the configuration that Cistern would replace or ignore.
    files: list[str]
    # Whether a running unit is the operator's even with the package's configuration.
    protects_running: bool
    alternative: str


@dataclass(frozen=True)
class RetentionLimit:
    """The desired value of an option of Prometheus. Lowering the value in `drop_in` deletes metrics."""

    variable: str
    value: str
    option: str
    drop_in: str


@dataclass(frozen=True)
class Claims:
    # The machine's name in messages.
    host: str
    # The units that Cistern manages on this machine, which never count as conflicts.
    managed_units: list[str] = field(default_factory=list)
    ports: list[PortClaim] = field(default_factory=list)
    # At most one data directory.
    directories: list[DirectoryClaim] = field(default_factory=list)
    units: list[UnitClaim] = field(default_factory=list)
    binds: list[BindClaim] = field(default_factory=list)
    # The managed PostgreSQL clusters, as version/name.
    clusters: list[str] = field(default_factory=list)
    # Host names that must resolve.
    names: list[str] = field(default_factory=list)
    # Whether their addresses must also resolve back to them.
    needs_reverse_names: bool = False
    prerequisites: list[Prerequisite] = field(default_factory=list)
    takeovers: list[Takeover] = field(default_factory=list)
    retention: list[RetentionLimit] = field(default_factory=list)
