"""The steps that start and cancel a rebalance. They run on the coordinator."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from ...host.formatting import format_pg_size
from ...host.safety import HARMLESS, Effect, Hazard, Risk, Step
from .. import membership, shard_moves
from ..shard_moves import Coordinator
from ..state import ClusterState, Move
from .spec import RebalanceSpec

RebalanceStep = Step[RebalanceSpec, ClusterState, Coordinator]


@dataclass(frozen=True)
class StartRebalance(RebalanceStep):
    code, hazard = "CITUS_REBALANCE_START", Hazard(Effect.DESTROYS_DATA | Effect.BLOCKS_WRITES)
    strategy: str

    def describe(self) -> str:
        return "start a rebalance"

    def find_risks(self, spec: RebalanceSpec, state: ClusterState) -> Iterable[Risk]:
        damage = membership.find_damage(state.metadata, spec.hosts)
        return [*damage.values(), *shard_moves.find_code_risks(state, spec.database)]

    def apply(self, target: Coordinator) -> None:
        shard_moves.start_rebalance(target.session, target.options.shard_transfer_mode, self.strategy)


@dataclass(frozen=True)
class MoveShard(RebalanceStep):
    code, hazard = "CITUS_SHARD_MOVE", HARMLESS
    move: Move
    source_host: str
    target_host: str

    def describe(self) -> str:
        shard = f"a shard of {', '.join(sorted(self.move.tables))} ({format_pg_size(self.move.bytes)})"
        return f"move {shard} from {self.source_host} to {self.target_host}"

    def apply(self, target: Coordinator) -> None:
        """Do nothing: this step only reports a move of the job that StartRebalance creates."""


@dataclass(frozen=True)
class StopRebalance(RebalanceStep):
    code, hazard = "CITUS_REBALANCE_STOP", HARMLESS
    job: int

    def describe(self) -> str:
        return f"cancel rebalance job {self.job}"

    def apply(self, target: Coordinator) -> None:
        shard_moves.cancel_rebalance(target.session)
