"""Derive the health problems of an instance, a Sentinel or a deployment from the observed state. Does no I/O."""

import re

from ...host.codes import add_default_error_code
from .. import topology
from ..cluster import contract, gate
from ..topology import Deployment
from .contract import Have, Step, Want

# The fields of INFO persistence that report the result of the last write to disk.
PERSISTENCE_STATUS_FIELDS = ("rdb_last_bgsave_status", "aof_last_bgrewrite_status", "aof_last_write_status")
# The flags in SENTINEL MASTER that indicate an unusable primary.
DOWN_FLAGS = ("s_down", "o_down", "disconnected")
# Directives that decide whether a server is reachable, replicates and accepts writes.
AVAILABILITY_SETTINGS = re.compile(
    r"maxmemory(-policy)?$|min-|save|stop-writes|append|dir|dbfilename|bind|port|tls-|protected-mode|requirepass|user "
    r"|master|primary|repl|slave|cluster-|maxclients|client-output"
)


def could_step_fix_outage(step: Step) -> bool:
    """Whether a planned change to a Redis instance could fix an outage, as raising maxmemory can.

    Check mode does not apply the change, so it uses this to avoid failing on an outage that a real run may fix.
    """
    if step["do"] == "set":
        return any(map(AVAILABILITY_SETTINGS.match, step["want"]))
    return step["do"] != "write" or not step["path"].endswith(".conf")


def check_instance(want: Want, have: Have) -> dict[str, list[str]]:
    """Return the health problems of an instance and of its deployment, as seen from that instance.

    The result is {instance: [message], deployment: [message]}.
    """
    own = []
    if have["version"] and have["running"] is None:
        own.append(f"[UNIT_NOT_RUNNING] {want['unit']} is not running")
    own += [
        f"[REDIS_PERSISTENCE_FAILED] the server could not write its data to disk ({name} is {value}); see its log"
        for name, value in have["unsaved"].items()
    ]
    own += [
        f"[REDIS_AUTH_DISABLED] the server accepts commands at {address} without a password" for address in have["open"]
    ]
    return {"instance": own, "deployment": _check_replication_health(want["deployment"], have)}


def _check_replication_health(deployment: Deployment, have: Have) -> list[str]:
    if deployment and have["node"]:
        seen_here: contract.Have = {"nodes": {str(deployment["me"]): have["node"]}}
        return gate.find_health_problems(seen_here, topology.map_endpoints_to_hosts(deployment), deployment["replicas"])
    decision, seen = have["decision"], have["seen"]
    if not deployment or not decision or seen is None or have["running"] is None:
        return []
    if not decision.settled or decision.primary is None:
        return [add_default_error_code("[REDIS_PRIMARY_UNKNOWN]", decision.why)]
    # Temporary replication lag is not a problem.
    return topology.find_replication_problems(deployment, seen, decision.primary, behind=float("inf"))


def check_sentinel(want, have):
    """Return the health problems that this Sentinel sees, as {monitor name: [message]}. Omits healthy monitors."""
    if have["version"] and have["running_version"] is None:
        return {each["name"]: [f"[UNIT_NOT_RUNNING] {want['unit']} is not running"] for each in want["deployments"]}
    found = {}
    for each in want["deployments"]:
        name = each["name"]
        if name not in have["monitors"] or have["running_version"] is None:
            continue
        lost = [flag for flag in have["flags"].get(name, []) if flag in DOWN_FLAGS]
        problems = [
            f"[SENTINEL_AUTH_DISABLED] the Sentinel accepts commands at {address} without a password"
            for address in have["open"]
        ]
        problems += (
            [f"[SENTINEL_PRIMARY_UNREACHABLE] the Sentinel cannot reach the primary ({', '.join(lost)})"]
            if lost
            else []
        )
        problems += [
            f"[SENTINEL_REPLICA_UNREACHABLE] the Sentinel cannot reach the replica at {endpoint}"
            if kind == "replica"
            else f"[SENTINEL_PEER_UNREACHABLE] the Sentinel cannot reach its peer at {endpoint}"
            for kind, endpoints in have["lost"].get(name, {}).items()
            for endpoint in endpoints
            if endpoint in have["expected"][name][kind]
        ]
        quorum = have["quorum"].get(name, "")
        found[name] = problems + (
            [f"[SENTINEL_NO_QUORUM] the Sentinel cannot reach a quorum ({quorum})"] if quorum else []
        )
    return {name: problems for name, problems in found.items() if problems}
