"""Declare which steps of adding, draining or removing Citus nodes can lose data or block writes."""

from ...host.safety import HARMLESS, Effect, Hazard, refuse_unconfirmed_risks
from ..cluster import find_nodes_with_lost_or_foreign_data
from .contract import Have, Step, Want
from .plan import map_endpoints_to_hosts, plan_node_changes


def _find_lost_or_foreign_data_risks(_step: Step, want: Want, have: Have):
    return find_nodes_with_lost_or_foreign_data(have["metadata"], map_endpoints_to_hosts(want))


# The coordinator overwrites the workers' metadata, which may be the last copy.
CHANGES_METADATA = Hazard(Effect.DESTROYS_DATA, _find_lost_or_foreign_data_risks)
STEP_HAZARDS = {
    "coordinator": CHANGES_METADATA,
    "add": CHANGES_METADATA,
    "activate": CHANGES_METADATA,
    "take_shards": CHANGES_METADATA,
    "drain": CHANGES_METADATA,
    "remove": CHANGES_METADATA,
    "forget": CHANGES_METADATA,
    "move": Hazard(Effect.DESTROYS_DATA | Effect.BLOCKS_WRITES, _find_lost_or_foreign_data_risks),
    "sync": HARMLESS,
    "wait": HARMLESS,
}


def plan_and_check_data_safety(want: Want, have: Have) -> list[Step]:
    steps = plan_node_changes(want, have)
    refuse_unconfirmed_risks(steps, STEP_HAZARDS, want, have)
    return steps
