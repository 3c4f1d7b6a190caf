"""The members of a deployment and the state that they report. Does no I/O.

An endpoint is the "address port" at which other members reach an instance or a Sentinel.
"""

from __future__ import annotations

import dataclasses
import functools
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Literal

from ..host import progress
from ..host.endpoint import Endpoint
from ..host.findings import Finding
from . import login, modes
from .client import RedisError

# Seconds. Replies take milliseconds, and an unreachable host must not delay the run.
TIMEOUT = 2
# The address that the start guard announces while it downloads the data of a temporarily promoted replica.
DOWNLOAD_ADDRESS = "cistern-start-guard"
# The port that a member announces to an external primary. Nothing listens there, so that primary's Sentinels can
# neither promote nor reconfigure the member. They remember its endpoint, also after a promotion.
FOLLOWER_PORT = 1


@functools.cache
def normalize_endpoint(address: str, port: int | str) -> str:
    """Return the normalized endpoint, "address port"."""
    return Endpoint(address, int(port)).format_for_comparison()


@dataclass(frozen=True)
class Node:
    """A Redis instance or a Sentinel in the inventory."""

    host: str
    address: str
    port: int
    # Its second endpoint (plaintext or TLS), which other members may still use during a TLS migration.
    other: str | None = None

    @property
    def endpoint(self) -> str:
        return normalize_endpoint(self.address, self.port)


@dataclass(frozen=True)
class Deployment:
    """The members and mode of a Redis deployment."""

    name: str
    mode: str
    nodes: list[Node]
    sentinels: list[Node] = field(default_factory=list)
    # The name under which Sentinels monitor it, if that differs from `name`.
    monitor: str = ""
    # One of tls.LEVELS.
    tls: str = "off"
    # The endpoints of the local instance, and of the primary of a new deployment.
    me: str | None = None
    initial: str | None = None
    # Replicas per primary, in a cluster.
    replicas: int = 0

    @property
    def traits(self) -> modes.Mode:
        return modes.get_mode_by_name(self.mode)

    @property
    def monitor_name(self) -> str:
        return self.monitor or self.name

    @property
    def hosts(self) -> dict[str, str]:
        """The inventory host of each instance, by endpoint."""
        return {node.endpoint: node.host for node in self.nodes}


@dataclass(frozen=True)
class NodeState:
    """The role, replication state and key count that a Redis instance reports in INFO.

    Offsets are bytes of the replication stream. An unreachable instance has only `error`.
    """

    is_reachable: bool = True
    error: str = ""
    # Whether it is unreachable although it is running: it rejects the login, or rejects or closes the connection.
    is_refusing: bool = False
    # The error reply that makes it unreachable, if any.
    reply: str = ""
    role: Literal["primary", "replica"] | None = None
    # The endpoint of a replica's primary.
    upstream: str | None = None
    # The endpoint of the external primary that it follows; see topology_queries.read_node_state().
    source: str | None = None
    is_link_up: bool = False
    is_syncing: bool = False
    is_loading: bool = False
    offset: int = 0
    keys: int = 0
    # used_memory in bytes
    memory: int = 0
    # See DataSet in data_sets.py.
    replication_id: str | None = None
    previous_id: str | None = None
    fork_offset: int = -1
    expired: int = 0
    age: int | None = None
    uptime: int = 0
    restores_id: bool = False
    # Whether it is a primary only while a start guard downloads its data.
    is_recovery_source: bool = False
    priority: int = 100
    # Its min-replicas-to-write, with any write block. Only read_node_state() sets it.
    min_replicas: int = 0
    # The endpoints of its online replicas.
    replicas: list[str] = field(default_factory=list)
    version: str = ""
    run_id: str = ""
    work: progress.Work | None = None

    @staticmethod
    def unreachable(error: object) -> NodeState:
        reply = str(error) if isinstance(error, (RedisError, login.WrongPassword)) else ""
        is_closed = isinstance(error, login.NoResponse) and error.is_closed
        is_refusing = is_closed or isinstance(error, (login.Rejected, login.WrongPassword))
        return NodeState(is_reachable=False, error=str(error), is_refusing=is_refusing, reply=reply)

    @property
    def is_primary(self) -> bool:
        return self.is_reachable and self.role == "primary"

    @property
    def is_replica(self) -> bool:
        return self.is_reachable and self.role == "replica"

    @property
    def is_suspended(self) -> bool:
        """Whether it is a replica with the start guard's temporary priority; see start_guard/candidacy.py."""
        return self.is_replica and self.age is None and not self.priority

    @property
    def is_cut_off(self) -> bool:
        """Whether it follows an external primary without a link. No replica can then connect to it (NOMASTERLINK)."""
        return bool(self.source) and not (self.is_link_up or self.is_syncing or self.is_loading)


@dataclass(frozen=True)
class SentinelState:
    """The state of one monitor in a Sentinel. `primary` is None if the Sentinel is unreachable or lacks the monitor."""

    is_reachable: bool = True
    error: str = ""
    primary: str | None = None
    flags: list[str] = field(default_factory=list)
    replicas: list[str] = field(default_factory=list)
    # The error of SENTINEL CKQUORUM. Only a switchover and the health check query it.
    quorum_error: str = ""


@dataclass(frozen=True)
class View:
    """The states of a deployment's instances and Sentinels, by endpoint."""

    nodes: dict[str, NodeState] = field(default_factory=dict)
    sentinels: dict[str, SentinelState] = field(default_factory=dict)


def explain_following(name: str) -> Finding:
    """Return the refusal of an operation that needs a writable primary."""
    return Finding(
        "REDIS_SOURCE_NOT_PROMOTED",
        f"this operation is not possible while {name} follows an external primary",
        f"First run cistern.core.redis_promote -e cistern_target={name}",
    )


def map_other_endpoints(nodes: Iterable[Node]) -> dict[str, str]:
    """Return {second endpoint: endpoint in the inventory} for each instance that has a plaintext and a TLS port."""
    return {node.other: node.endpoint for node in nodes if node.other}


def use_inventory_endpoints(view: View, deployment: Deployment) -> View:
    """Return a deployment's state with each instance's port (TLS or plaintext) replaced by its inventory port."""
    declared = map_other_endpoints(deployment.nodes)
    if not declared:
        return view

    def convert(endpoint: str) -> str:
        return declared.get(endpoint, endpoint)

    nodes = {
        endpoint: dataclasses.replace(
            state, upstream=state.upstream and convert(state.upstream), replicas=[*map(convert, state.replicas)]
        )
        for endpoint, state in view.nodes.items()
    }
    sentinels = {
        endpoint: dataclasses.replace(
            state, primary=state.primary and convert(state.primary), replicas=[*map(convert, state.replicas)]
        )
        for endpoint, state in view.sentinels.items()
    }
    return View(nodes, sentinels)
