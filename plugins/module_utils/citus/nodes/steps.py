"""The steps that add, drain and remove Citus nodes. They run on the coordinator."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from ...host import wait
from ...host.errors import Failed
from ...host.findings import Finding
from ...host.formatting import format_pg_size
from ...host.safety import HARMLESS, Effect, Hazard, Risk, Step
from .. import cluster, membership, shard_moves
from ..client import Session
from ..shard_moves import Coordinator
from ..spec import split_endpoint
from ..state import ClusterState
from .spec import NodesSpec

SYNC_SECONDS = 60

NodesStep = Step[NodesSpec, ClusterState, Coordinator]


@dataclass(frozen=True)
class _MetadataChange(NodesStep):
    """The coordinator overwrites the workers' metadata, which may be the last copy."""

    hazard = Hazard(Effect.DESTROYS_DATA)

    def find_risks(self, spec: NodesSpec, state: ClusterState) -> Iterable[Risk]:
        return membership.find_damage(state.metadata, spec.hosts).values()


@dataclass(frozen=True)
class _NodeChange(_MetadataChange):
    host: str
    endpoint: str


class _CopiesTables(_MetadataChange):
    def find_risks(self, spec: NodesSpec, state: ClusterState) -> Iterable[Risk]:
        return [*super().find_risks(spec, state), *shard_moves.find_code_risks(state, spec.database)]


@dataclass(frozen=True)
class SetCoordinatorAddress(_MetadataChange):
    code = "CITUS_COORDINATOR_SET_ADDRESS"
    endpoint: str
    previous: str | None

    def describe(self) -> str:
        return f"set the coordinator's address to {self.endpoint}" + (
            f" (was {self.previous})" if self.previous else ""
        )

    def apply(self, target: Coordinator) -> None:
        target.session.execute("SELECT pg_catalog.citus_set_coordinator_host(%s, %s)", split_endpoint(self.endpoint))
        wait_for_metadata_sync(target.session)


@dataclass(frozen=True)
class WaitForMetadata(NodesStep):
    code, hazard = "CITUS_METADATA_WAIT", HARMLESS

    def describe(self) -> str:
        return "wait for metadata to sync to all nodes"

    def apply(self, target: Coordinator) -> None:
        wait_for_metadata_sync(target.session)


@dataclass(frozen=True)
class AddNode(_CopiesTables, _NodeChange):
    code = "CITUS_NODE_ADD"
    group: int | None
    # Whether this is the first worker of a coordinator that accepts shards.
    relieves_coordinator: bool = False

    def describe(self) -> str:
        relief = ", and stop placing new shards on the coordinator" if self.relieves_coordinator else ""
        return f"add {self.host} to the cluster{relief}"

    def apply(self, target: Coordinator) -> None:
        # One transaction, so that some node accepts shards after a failure. With -1, Citus assigns the group number.
        target.session.execute(
            "SELECT citus_set_node_property(nodename, nodeport, 'shouldhaveshards', false) FROM pg_dist_node"
            " WHERE groupid = 0 AND noderole = 'primary' AND %s; SELECT citus_add_node(%s, %s, %s)",
            [self.relieves_coordinator, *split_endpoint(self.endpoint), self.group or -1],
        )
        shard_moves.replicate_reference_tables(target.session)


class ActivateNode(_CopiesTables, _NodeChange):
    code = "CITUS_NODE_ACTIVATE"

    def describe(self) -> str:
        return f"activate {self.host}"

    def apply(self, target: Coordinator) -> None:
        target.session.execute("SELECT pg_catalog.citus_activate_node(%s, %s)", split_endpoint(self.endpoint))
        shard_moves.replicate_reference_tables(target.session)


class AllowShards(_NodeChange):
    code = "CITUS_NODE_ALLOW_SHARDS"

    def describe(self) -> str:
        return f"allow shards on {self.host}"

    def apply(self, target: Coordinator) -> None:
        shard_moves.set_should_have_shards(target.session, self.endpoint, True)


class DisallowShards(_NodeChange):
    code = "CITUS_NODE_DISALLOW_SHARDS"

    def describe(self) -> str:
        return f"stop placing new shards on {self.host}"

    def apply(self, target: Coordinator) -> None:
        shard_moves.set_should_have_shards(target.session, self.endpoint, False)


class Rebalance(_CopiesTables):
    """Starts a job that also drains every node that must not have shards."""

    code, hazard = "CITUS_REBALANCE_START", Hazard(Effect.DESTROYS_DATA | Effect.BLOCKS_WRITES)

    def describe(self) -> str:
        return "rebalance the shards"

    def apply(self, target: Coordinator) -> None:
        shard_moves.start_rebalance(target.session, target.options.shard_transfer_mode)


@dataclass(frozen=True)
class Drain(_CopiesTables):
    code, hazard = "CITUS_NODE_DRAIN", Hazard(Effect.DESTROYS_DATA | Effect.BLOCKS_WRITES)
    hosts: list[str]
    bytes: int

    def describe(self) -> str:
        return f"move every shard off {', '.join(self.hosts)} ({format_pg_size(self.bytes)})"

    def apply(self, target: Coordinator) -> None:
        shard_moves.start_rebalance(target.session, target.options.shard_transfer_mode, drain_only=True)


class DrainAndRebalance(Drain):
    code = "CITUS_NODE_DRAIN_AND_REBALANCE"

    def describe(self) -> str:
        return f"{super().describe()} and rebalance the shards of the remaining nodes"

    def apply(self, target: Coordinator) -> None:
        shard_moves.start_rebalance(target.session, target.options.shard_transfer_mode)


class RemoveNode(_NodeChange):
    code = "CITUS_NODE_REMOVE"

    def describe(self) -> str:
        return f"remove {self.host}"

    def apply(self, target: Coordinator) -> None:
        # Shards that a move left on this node cannot be deleted after its removal.
        target.session.execute("CALL pg_catalog.citus_cleanup_orphaned_resources()")
        target.session.execute("SELECT pg_catalog.citus_remove_node(%s, %s)", split_endpoint(self.endpoint))


class RemoveUnreachableNode(_NodeChange):
    code = "CITUS_NODE_REMOVE_UNREACHABLE"

    def describe(self) -> str:
        return f"remove {self.host}, which holds no shards and is unreachable or empty"

    def apply(self, target: Coordinator) -> None:
        node = split_endpoint(self.endpoint)
        target.session.execute("SELECT pg_catalog.citus_disable_node(%s, %s, synchronous := true)", node)
        target.session.execute("SELECT pg_catalog.citus_remove_node(%s, %s)", node)


def wait_for_metadata_sync(session: Session) -> None:
    """Wait for metadata to sync to all active nodes. Citus rejects node changes until then."""

    def list_unsynced_nodes() -> list[str]:
        return [endpoint for endpoint, node in cluster.read_nodes(session).items() if node.active and not node.synced]

    if late := wait.until_empty(list_unsynced_nodes, SYNC_SECONDS, 0.2):
        problem = f"metadata did not sync to {', '.join(late)} within {SYNC_SECONDS} s"
        remedy = "See the coordinator's PostgreSQL log for the cause"
        raise Failed(Finding("CITUS_METADATA_SYNC_TIMEOUT", problem, remedy))
