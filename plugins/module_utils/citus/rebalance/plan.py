"""Plan a rebalance of a Citus cluster. Does no I/O."""

from ...host.errors import Refused
from ...host.findings import Finding
from ...host.formatting import format_pg_size
from ...host.safety import HARMLESS, Effect, Hazard
from ..cluster import (
    are_all_nodes_up_with_their_shards,
    find_nodes_with_lost_or_foreign_data,
    find_shard_move_blockers,
    format_endpoint,
)
from .contract import Have, Step, Want


def _find_lost_or_foreign_data_risks(_step: Step, want: Want, have: Have):
    return find_nodes_with_lost_or_foreign_data(have["metadata"], map_endpoints_to_hosts(want))


STEP_HAZARDS = {
    "start": Hazard(Effect.DESTROYS_DATA | Effect.BLOCKS_WRITES, _find_lost_or_foreign_data_risks),
    # This step only reports a move of the job that "start" creates.
    "move": HARMLESS,
    "stop": HARMLESS,
    "wait": HARMLESS,
}


def plan_shard_rebalance(want: Want, have: Have) -> list[Step]:
    """Return the ordered steps that start, wait for or cancel a shard rebalance. Raises Refused.

    If a job is running, the only step is to wait for it; the module then plans again.
    """
    if have["group"] != 0:
        raise Refused(
            Finding(
                "CITUS_NOT_COORDINATOR",
                f"this server is a worker (group {have['group']}); run the rebalance on the coordinator",
            )
        )
    if want["stop"]:
        return [{"do": "stop", "job": have["job"]["id"]}] if have["job"] else []
    if have["job"]:
        return [{"do": "wait"}]
    hosts = map_endpoints_to_hosts(want)
    unreachable = [
        f"[CITUS_NODE_UNREACHABLE] {hosts.get(endpoint, endpoint)} is unreachable ({answer['message']})"
        for endpoint, answer in have["answers"].items()
        if not answer["ok"]
    ]
    if unreachable:
        raise Refused(*unreachable)
    # Citus cannot list the moves of a damaged cluster. That must reach the guard instead of passing as balanced.
    if not have["moves"] and are_all_nodes_up_with_their_shards(have):
        return []
    problems = find_shard_move_blockers(have, want["shard_transfer_mode"], hosts)
    if problems:
        raise Refused(*problems)
    moves: list[Step] = [{"do": "move", **move} for move in have["moves"]]
    return [{"do": "start"}, *moves, {"do": "wait"}]


def map_endpoints_to_hosts(want: Want) -> dict[str, str]:
    """Map each node's "address port" to its inventory host name."""
    return {format_endpoint(node): node["host"] for node in want["nodes"]}


def describe_step(step: Step, hosts) -> str:
    """Describe a planned rebalance step for the operator. `hosts` is {endpoint: inventory name}."""
    if step["do"] == "move":
        endpoint, to = (hosts.get(step[end], step[end]) for end in ("from", "to"))
        return (
            f"[CITUS_SHARD_MOVE] move a shard of {', '.join(sorted(step['tables']))} "
            f"({format_pg_size(step['bytes'])}) from "
            f"{endpoint} to {to}"
        )
    return {
        "start": "[CITUS_REBALANCE_START] start a rebalance",
        "stop": f"[CITUS_REBALANCE_STOP] cancel rebalance job {step.get('job')}",
        "wait": "[CITUS_MOVE_WAIT] wait for the shard moves to finish",
    }[step["do"]]


def describe_shard_distribution(have: Have, hosts) -> list[str]:
    """Return a message with the shard count and size of each node that holds or may hold shards."""
    found = []
    for endpoint, answer in have["shards"].items():
        if answer["count"] or have["nodes"][endpoint]["takes"]:
            size_text = "" if answer["bytes"] is None else f", {format_pg_size(answer['bytes'])}"
            found.append(
                f"[CITUS_NODE_SHARD_COUNT] {hosts.get(endpoint, endpoint)} holds {answer['count']} shards{size_text}"
            )
    return found
