"""Declare which steps of adding, draining or removing Citus nodes can lose data or block writes."""

from ansible_collections.cistern.core.plugins.module_utils.citus.cluster import find_damage
from ansible_collections.cistern.core.plugins.module_utils.citus.nodes.contract import Have, Step, Want
from ansible_collections.cistern.core.plugins.module_utils.citus.nodes.plan import map_host_names, plan
from ansible_collections.cistern.core.plugins.module_utils.host.safety import (
    HARMLESS,
    Effect,
    Hazard,
    refuse_unconfirmed_risks,
)


def _assess_metadata_damage(_step: Step, want: Want, have: Have):
    return find_damage(have["metadata"], map_host_names(want))


# The coordinator overwrites the workers' metadata, which may be the last copy.
CHANGES_METADATA = Hazard(Effect.DESTROYS_DATA, _assess_metadata_damage)
STEP_HAZARDS = {
    "coordinator": CHANGES_METADATA,
    "add": CHANGES_METADATA,
    "activate": CHANGES_METADATA,
    "take_shards": CHANGES_METADATA,
    "drain": CHANGES_METADATA,
    "remove": CHANGES_METADATA,
    "forget": CHANGES_METADATA,
    "move": Hazard(Effect.DESTROYS_DATA | Effect.BLOCKS_WRITES, _assess_metadata_damage),
    "sync": HARMLESS,
    "wait": HARMLESS,
}


def plan_with_guard(want: Want, have: Have) -> list[Step]:
    steps = plan(want, have)
    refuse_unconfirmed_risks(steps, STEP_HAZARDS, want, have)
    return steps
