"""The state of a Redis server and a Sentinel that Cistern does not manage yet. It contains secrets."""

from __future__ import annotations

from dataclasses import dataclass, field

from ..cluster.nodes import NodeEntry
from ..topology import NodeState


@dataclass(frozen=True)
class InspectedUser:
    rules: list[str]
    # Whether the files define the user as the server has it.
    is_saved: bool = True
    # The plaintext passwords in the files.
    passwords: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class InspectedCluster:
    """CLUSTER NODES by node ID, and the ID of the inspected node."""

    nodes: dict[str, NodeEntry]
    own_id: str


@dataclass(frozen=True)
class InspectedInstance:
    # {directive: value} of the running server and of the installed Redis.
    settings: dict[str, str]
    defaults: dict[str, str]
    state: NodeState
    # {directive: arguments of each line} for the directives that only the configuration file shows.
    lines: dict[str, list[list[str]]] = field(default_factory=dict)
    # The paths of the modules in the server's package.
    packaged_modules: list[str] = field(default_factory=list)
    # Those of dir, logfile and aclfile that the server's user does not own.
    foreign_paths: list[str] = field(default_factory=list)
    # The password of `default`.
    password: str = ""
    users: dict[str, InspectedUser] = field(default_factory=dict)
    cluster: InspectedCluster | None = None
    # The number of Sentinels that monitor the server.
    sentinels: int = 0


@dataclass(frozen=True)
class InspectedMonitor:
    # The monitor's options in sentinel.conf, overlaid with the fields of SENTINEL MASTER, such as `name` and `runid`.
    options: dict[str, str]
    # The endpoints of the primary and of the other Sentinels.
    primary: str
    peers: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class InspectedSentinel:
    # The server directives with their arguments, and the global `sentinel NAME VALUE` options.
    settings: dict[str, list[str]]
    options: dict[str, str]
    monitors: dict[str, InspectedMonitor]
    version: str
    run_id: str
    foreign_paths: list[str] = field(default_factory=list)
    password: str = ""


@dataclass(frozen=True)
class HostInspection:
    instance: InspectedInstance | None = None
    sentinel: InspectedSentinel | None = None
    # Whether apt holds a Redis package.
    is_held: bool = False
