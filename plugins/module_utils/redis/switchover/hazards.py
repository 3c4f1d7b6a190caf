"""Declare which steps of a Redis switchover can lose data or block writes, and assess their risks."""

from ...host.safety import HARMLESS, Effect, Hazard, Risk, refuse_unconfirmed_risks
from .. import data_sets, modes, topology
from ..topology import NodeState
from .contract import Have, Step, Want
from .plan import plan_switchover


def plan_and_check_data_safety(want: Want, have: Have) -> list[Step]:
    """Plan a switchover and check it for data loss. Return the steps, or raise Refused.

    A switchover never discards writes, so it accepts no confirmation.
    """
    steps = plan_switchover(want, have)
    refuse_unconfirmed_risks(steps, STEP_HAZARDS, want, have)
    return steps


def _find_risks_of_attaching_replica(step: Step, want: Want, have: Have):
    endpoint, primary = step["endpoint"], str(have["primary"])
    state, source = have["nodes"][endpoint], have["nodes"][primary]
    if primary in (endpoint, state["of"]):
        return
    is_related = set(state["history"]) & set(source["history"]) - {None, "0" * 40}
    # Under Sentinel, hello messages advance the offset of every primary, and Sentinel demotes the instance anyway.
    has_forked = not modes.get_deployment_mode(want["deployment"]).has_sentinels and _has_diverged_writes(state, source)
    if not is_related or state["offset"] > source["offset"] or has_forked:
        hosts = topology.map_endpoints_to_hosts(want["deployment"])
        yield Risk(
            f"[SWITCHOVER_INSTANCE_DIVERGED] {hosts[endpoint]} is not a replica of {hosts[primary]} and may hold "
            "writes that the primary lacks.",
            "Run playbooks/redis.yml first, which reports the data that this server would lose as a replica.",
        )


def _has_diverged_writes(state: NodeState, source: NodeState) -> bool:
    """Whether an instance has received writes since its replication history diverged from that of `source`.

    The point of divergence is the second_repl_offset of whichever server was promoted.
    """
    if state["history"][0] == source["history"][0]:
        return False
    forks = [
        one["shared"] for one, other in ((state, source), (source, state)) if one["history"][1] in other["history"]
    ]
    return state["offset"] >= min(forks, default=0)


def _find_risks_of_promotion(step: Step, want: Want, have: Have):
    primary, hosts = have["nodes"][str(have["primary"])], topology.map_endpoints_to_hosts(want["deployment"])
    for endpoint in step.get("among") or [step["endpoint"]]:
        state = have["nodes"][endpoint]
        if state["of"] == have["primary"] and state["link"] and data_sets.lacks_most_keys_of(state, primary):
            yield Risk(data_sets.describe_missing_keys(hosts[endpoint], state, primary), data_sets.RESYNC_REMEDY)


_PROMOTES = Hazard(Effect.DESTROYS_DATA, _find_risks_of_promotion, "Writes stop until every candidate has caught up.")

STEP_HAZARDS = {
    "follow": Hazard(Effect.DESTROYS_DATA, _find_risks_of_attaching_replica),
    "fail over": _PROMOTES,
    "promote": _PROMOTES,
    "pause": Hazard(Effect.BLOCKS_WRITES, safeguard="The server ends the pause after a timeout."),
    "catch up": Hazard(Effect.BLOCKS_WRITES, safeguard="The server ends the extended pause after a timeout."),
    "close": Hazard(Effect.BLOCKS_WRITES, safeguard="The rollback or the next run restores min-replicas-to-write."),
    "prefer": HARMLESS,
    "lower": HARMLESS,
    "restore": HARMLESS,
    "resume": HARMLESS,
    "wait_priorities": HARMLESS,
    "wait_in_sync": HARMLESS,
}
