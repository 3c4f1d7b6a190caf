"""The observed state of a Citus cluster. An endpoint is "address port", spelled as in pg_dist_node."""

from __future__ import annotations

from dataclasses import dataclass, field

# The coordinator's key in Topology.metadata. An empty coordinator has no registered endpoint.
COORDINATOR = "coordinator"


@dataclass(frozen=True)
class RegisteredNode:
    """A primary in one node's copy of pg_dist_node."""

    address: str
    port: int
    group: int
    id: int
    # Whether it is active and has the current metadata.
    synced: bool

    @property
    def endpoint(self) -> str:
        return f"{self.address} {self.port}"


@dataclass(frozen=True)
class Metadata:
    """The Citus metadata and shard tables of one node. The defaults describe a node without the extension.

    Shard IDs are separated by spaces, because Ansible is slow with long lists.
    """

    group: int = 0
    nodes: list[RegisteredNode] = field(default_factory=list)
    # {group: shard IDs}. A worker reports only its own group.
    placements: dict[str, str] = field(default_factory=dict)
    # {group: number of shards that have no other placement}
    sole_copies: dict[str, int] = field(default_factory=dict)
    # IDs of the shard tables that exist on this node.
    shard_tables: str = ""
    # Whether a background job moves shards. Only the coordinator has such jobs.
    is_rebalancing: bool = False

    @property
    def has_never_joined(self) -> bool:
        """Whether the node has never been part of a cluster."""
        return self.group == 0 and not self.nodes

    def count_sole_copies(self, group: int | None) -> int:
        """Return the number of shards that exist only in a node group, with no copy elsewhere."""
        return self.sole_copies.get(str(group), 0)


@dataclass(frozen=True)
class NodeState:
    """A primary in pg_dist_node."""

    # 0 for the coordinator. None for a planned node, whose number Citus has yet to assign.
    group: int | None
    active: bool = True
    # Whether the node has the current metadata.
    synced: bool = True
    should_have_shards: bool = True


@dataclass(frozen=True)
class Probe:
    """The result of a query over Citus's own connection to a node, which also tests the address and authentication."""

    reachable: bool = True
    error: str = ""
    # The version of the citus extension, or None if the database lacks it.
    extension: str | None = None
    wal_level: str | None = None
    read_only: bool = False
    # The number of client sessions that have waited for a lock for more than 5 s.
    blocked: int = 0
    # Whether the archiver's last attempt failed.
    is_archiving_failing: bool = False


@dataclass(frozen=True)
class Topology:
    """The nodes of a cluster as one of them sees it, by endpoint. This is the input of the health rules."""

    nodes: dict[str, NodeState] = field(default_factory=dict)
    # Has an entry for each of `nodes`.
    probes: dict[str, Probe] = field(default_factory=dict)
    # Of the nodes that respond. The coordinator's key is COORDINATOR.
    metadata: dict[str, Metadata] = field(default_factory=dict)


@dataclass(frozen=True)
class LocalNode:
    """The server that a connection leads to."""

    # The version of the citus extension.
    extension: str
    group: int
    port: int


@dataclass(frozen=True)
class Shards:
    """The shards on one node that a rebalance can move."""

    count: int
    # None if any node is unreachable.
    bytes: int | None


@dataclass(frozen=True)
class RebalanceJob:
    id: int
    state: str


@dataclass(frozen=True)
class Move:
    """The move of a shard, and of the shards that are colocated with it, between two endpoints."""

    tables: list[str]
    bytes: int
    source: str
    target: str


@dataclass(frozen=True)
class ClusterState(Topology):
    """The state of a cluster, as read on its coordinator."""

    local: LocalNode = LocalNode("", 0, 0)
    job: RebalanceJob | None = None
    shards: dict[str, Shards] = field(default_factory=dict)
    tables_without_replica_identity: list[str] = field(default_factory=list)
    # Whether transaction_timeout applies to a role that does not set it.
    has_transaction_timeout: bool = False
    # "<table or domain> calls <function>" for the application's code that copying a shard would run as the superuser.
    untrusted_code: list[str] = field(default_factory=list)
    # citus.local_hostname, at which background workers connect to their own server, and the result of trying that.
    local_hostname: str = ""
    local_probe: Probe = Probe()
    # The moves that a rebalance would make. Empty unless they were requested and Citus can plan them.
    moves: list[Move] = field(default_factory=list)


@dataclass(frozen=True)
class MoveProgress:
    """The progress of a rebalance job."""

    job: int
    state: str
    done: int
    total: int
    message: str
    # The error of a move that has failed too often, or "".
    error: str = ""
    # Rises with progress; see plugin_utils/common/polling.py.
    position: list[int] = field(default_factory=list)
