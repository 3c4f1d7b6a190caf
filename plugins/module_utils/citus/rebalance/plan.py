"""What a rebalance of a Citus cluster does, and when it is refused: pure, so that each decision is a test case."""

from ansible_collections.cistern.core.plugins.module_utils.citus.cluster import (
    endpoint_of,
    find_damage,
    is_intact,
    unmovable,
)
from ansible_collections.cistern.core.plugins.module_utils.citus.rebalance.contract import Have, Step, Want
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.host.formatting import pg_size
from ansible_collections.cistern.core.plugins.module_utils.host.safety import HARMLESS, Effect, Hazard


def _assess(_step: Step, want: Want, have: Have):
    return find_damage(have["metadata"], names(want))


STEP_HAZARDS = {
    "start": Hazard(Effect.DESTROYS_DATA | Effect.BLOCKS_WRITES, _assess),
    # This step only reports a move of the job that "start" creates.
    "move": HARMLESS,
    "stop": HARMLESS,
    "wait": HARMLESS,
}


def plan(want: Want, have: Have) -> list[Step]:
    """Return the steps, in order. Moves that are under way are waited for first, and then it is planned anew."""
    if have["group"] != 0:
        raise Refused(
            f"[CITUS_NOT_COORDINATOR] this server is a worker (group {have['group']}); "
            "shards are moved from the coordinator"
        )
    if want["stop"]:
        return [{"do": "stop", "job": have["job"]["id"]}] if have["job"] else []
    if have["job"]:
        return [{"do": "wait"}]
    hosts = names(want)
    silent = [
        f"[CITUS_NODE_UNREACHABLE] {hosts.get(endpoint, endpoint)} does not answer ({answer['message']})"
        for endpoint, answer in have["answers"].items()
        if not answer["ok"]
    ]
    if silent:
        raise Refused(*silent)
    # Citus cannot list the moves of a damaged cluster. That must reach the guard instead of passing as balanced.
    if not have["moves"] and is_intact(have):
        return []
    problems = unmovable(have, want["shard_transfer_mode"], hosts)
    if problems:
        raise Refused(*problems)
    moves: list[Step] = [{"do": "move", **move} for move in have["moves"]]
    return [{"do": "start"}, *moves, {"do": "wait"}]


def names(want: Want) -> dict[str, str]:
    """Return {endpoint: inventory name}, as far as they are told."""
    return {endpoint_of(node): node["host"] for node in want["nodes"]}


def describe(step: Step, hosts) -> str:
    """Return a step as a sentence."""
    if step["do"] == "move":
        endpoint, to = (hosts.get(step[end], step[end]) for end in ("from", "to"))
        return (
            f"[CITUS_SHARD_MOVE] move a shard of {', '.join(sorted(step['tables']))} ({pg_size(step['bytes'])}) from "
            f"{endpoint} to {to}"
        )
    return {
        "start": "[CITUS_REBALANCE_START] start a rebalance",
        "stop": f"[CITUS_REBALANCE_STOP] end the shard moves of job {step.get('job')}",
        "wait": "[CITUS_MOVE_WAIT] wait until the shards have moved",
    }[step["do"]]


def evenness(have: Have, hosts) -> list[str]:
    """Return what each node holds, as sentences."""
    found = []
    for endpoint, answer in have["shards"].items():
        if answer["count"] or have["nodes"][endpoint]["takes"]:
            size_text = "" if answer["bytes"] is None else f", {pg_size(answer['bytes'])}"
            found.append(
                f"[CITUS_NODE_SHARD_COUNT] {hosts.get(endpoint, endpoint)} holds {answer['count']} shards{size_text}"
            )
    return found
