"""The servers of one machine, and their state before and after a reboot."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Annotated, Literal

from ..citus.spec import Connection, Node
from ..doctor.proxies import ProxySpec
from ..doctor.spec import EtcdServer, Patroni
from ..host.findings import Finding
from ..host.records import OPAQUE, Secret
from ..redis.availability.observe import HealthSpec

# Contains the boot during which a run began to reboot this machine. A run that succeeds deletes it.
MARKER = "/var/lib/cistern-reboot"
# Lists this machine's Cluster primaries from their first switchover until their return, which a rerun may complete.
FORMER_PRIMARIES = "/var/lib/cistern-reboot-primaries"
# What a restart stops. A reboot stops the machine, and so all other parts.
Part = Literal["machine", "redis", "sentinel", "citus", "etcd", "application"]


@dataclass(frozen=True)
class CitusNode:
    host: str
    connection: Connection
    data_dir: str
    config_dir: str
    # The unit that runs PostgreSQL, and its log file or "".
    unit: str
    log: str
    # All nodes of the cluster, with the coordinators first.
    nodes: list[Node]
    # The hosts of the node's group.
    members: list[str]
    group: int = 0
    patroni: Patroni | None = None
    # Whether commits wait while the group has no synchronous standby.
    is_strict: bool = False
    disposable_tables: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class RedisService:
    """An instance or a Sentinel."""

    unit: str
    conf: str
    is_sentinel: bool = False
    # The loadmodule lines from the inventory.
    module_lines: str = ""


@dataclass(frozen=True)
class Quorum:
    """The hosts that elect a primary, and the number of votes that an election needs."""

    name: str
    voters: list[str]
    needed: int
    part: Part = "sentinel"


@dataclass(frozen=True)
class Machine:
    # All of its inventory hosts, also those that --limit excludes. The first one runs the tasks.
    hosts: list[str]
    units: list[str] = field(default_factory=list)
    # Each standalone instance, and each deployment that has an instance or a Sentinel here.
    redis: list[HealthSpec] = field(default_factory=list)
    redis_services: list[RedisService] = field(default_factory=list)
    citus: list[CitusNode] = field(default_factory=list)
    etcd: EtcdServer | None = None
    proxies: list[ProxySpec] = field(default_factory=list)
    quorums: list[Quorum] = field(default_factory=list)
    stops: list[Part] = field(default_factory=lambda: ["machine"])
    # Whether no other machine runs the application.
    is_only_application: bool = False

    @property
    def name(self) -> str:
        return self.hosts[0]

    @property
    def servers(self) -> list[str]:
        """`units`, and those of PostgreSQL without Patroni, which the health check covers."""
        return [*self.units, *(node.unit for node in self.citus)]

    @property
    def secrets(self) -> list[str]:
        return [text for each in self.redis for text in (each.password, *each.sentinel_passwords) if text]

    def will_stop(self, part: Part) -> bool:
        return part in self.stops or "machine" in self.stops


@dataclass(frozen=True)
class RebootSpec:
    """The options of the module reboot_machine, which documents them."""

    phase: Literal["inspect", "vacate", "rejoin"]
    machine: Annotated[Machine, OPAQUE]
    secrets: list[Secret] = field(default_factory=list)
    timeout: int = 15
    force: bool = False
    confirm: list[str] = field(default_factory=list)
    waiting: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Group:
    """A primary and its replicas, as inventory hosts: a Redis deployment, a Cluster shard or a Citus node group."""

    name: str
    primary: str
    members: list[str]
    product: Literal["redis", "citus"] = "redis"
    # The cistern_target of a Redis switchover, or the Citus database.
    deployment: str = ""
    # The replicas that may be promoted, with the preferred one first.
    candidates: list[str] = field(default_factory=list)
    # Whether clients find a new primary by themselves.
    has_discovery: bool = True
    # A Cluster's primaries return after the reboot. Otherwise one machine could end up with a majority of them.
    switches_back: bool = False
    # The number of replicas without which the primary accepts no writes.
    min_replicas: int = 0
    is_persistent: bool = True
    # Whether `primary` replicates an external primary, which rules out a switchover.
    is_following: bool = False
    # The tables that are emptied if `primary` stops. Only its own machine reports them.
    unlogged: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Boot:
    """Identifies a running system. Containers share their host's kernel."""

    kernel: str
    pid_namespace: str
    # The start of process 1, in clock ticks since the kernel booted.
    started: int = 0


@dataclass(frozen=True)
class MachineState:
    boot: Boot
    # The reason why the machine needs a reboot, or "".
    reason: str = ""
    # Whether a recent run has rebooted the machine, and then failed or was interrupted.
    is_rebooted: bool = False
    # The hosts in FORMER_PRIMARIES.
    former_primaries: list[str] = field(default_factory=list)
    groups: list[Group] = field(default_factory=list)
    # The reasons why its deployments lack full redundancy. `groups` is incomplete unless this is empty.
    problems: list[Finding] = field(default_factory=list)


@dataclass(frozen=True)
class RebootResult:
    state: MachineState | None = None
    changed: bool = False
    steps: list[str] = field(default_factory=list)
