"""What is not whole of an instance, a Sentinel, a deployment: pure, from what a run observes anyway."""

import re

from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_default
from ansible_collections.cistern.core.plugins.module_utils.redis import topology as redis_topology
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import contract as redis_cluster
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import gate as redis_gate
from ansible_collections.cistern.core.plugins.module_utils.redis.contract import Deployment
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.contract import Have, Step, Want

# INFO persistence: what the server says of the last time that it wrote its data.
SAVED = ("rdb_last_bgsave_status", "aof_last_bgrewrite_status", "aof_last_write_status")
# What a Sentinel says of a primary that it cannot use (SENTINEL MASTER, flags).
LOST = ("s_down", "o_down", "disconnected")
# Directives that decide whether a server is reachable, replicates and accepts writes.
AVAILABILITY_SETTINGS = re.compile(
    r"maxmemory(-policy)?$|min-|save|stop-writes|append|dir|dbfilename|bind|port|tls-|protected-mode|requirepass|user "
    r"|master|primary|repl|slave|cluster-|maxclients|client-output"
)


def may_restore_availability(step: Step) -> bool:
    """Whether a step could repair an unavailable deployment. Check mode does not fail if one is pending."""
    if step["do"] == "set":
        return any(map(AVAILABILITY_SETTINGS.match, step["want"]))
    return step["do"] != "write" or not step["path"].endswith(".conf")


def of_instance(want: Want, have: Have) -> dict[str, list[str]]:
    """Return {instance: [sentence], deployment: [sentence]}: of this instance alone, and of the whole as it sees it."""
    own = []
    if have["version"] and have["running"] is None:
        own.append(f"[UNIT_NOT_RUNNING] {want['unit']} does not run")
    own += [
        f"[REDIS_PERSISTENCE_FAILED] the server could not write its data to disk ({name} is {value}); its log says why"
        for name, value in have["unsaved"].items()
    ]
    own += [f"[REDIS_AUTH_DISABLED] the server answers at {address} without a password" for address in have["open"]]
    return {"instance": own, "deployment": _of_deployment(want["deployment"], have)}


def _of_deployment(deployment: Deployment, have: Have) -> list[str]:
    if deployment and have["node"]:
        seen_here: redis_cluster.Have = {"nodes": {str(deployment["me"]): have["node"]}}
        return redis_gate.problems(seen_here, redis_topology.names(deployment), deployment["replicas"])
    decision, seen = have["decision"], have["seen"]
    if not deployment or not decision or seen is None or have["running"] is None:
        return []
    if not decision.settled or decision.primary is None:
        return [with_default("[REDIS_PRIMARY_UNKNOWN]", decision.why)]
    # a replica that is behind for a moment is no fault
    return redis_topology.out_of_sync(deployment, seen, decision.primary, behind=float("inf"))


def of_sentinel(want, have):
    """Return {deployment: [sentence]} of the deployments that are not well for this Sentinel."""
    if have["version"] and have["running_version"] is None:
        return {each["name"]: [f"[UNIT_NOT_RUNNING] {want['unit']} does not run"] for each in want["deployments"]}
    found = {}
    for each in want["deployments"]:
        name = each["name"]
        if name not in have["monitors"] or have["running_version"] is None:
            continue
        lost = [flag for flag in have["flags"].get(name, []) if flag in LOST]
        problems = [
            f"[SENTINEL_AUTH_DISABLED] its Sentinel answers at {address} without a password" for address in have["open"]
        ]
        problems += (
            [f"[SENTINEL_PRIMARY_UNREACHABLE] its Sentinel does not reach the primary ({', '.join(lost)})"]
            if lost
            else []
        )
        problems += [
            f"[SENTINEL_REPLICA_UNREACHABLE] its Sentinel does not reach the replica at {endpoint}"
            if kind == "replica"
            else f"[SENTINEL_PEER_UNREACHABLE] its Sentinel does not reach the Sentinel at {endpoint}"
            for kind, endpoints in have["lost"].get(name, {}).items()
            for endpoint in endpoints
            if endpoint in have["expected"][name][kind]
        ]
        quorum = have["quorum"].get(name, "")
        found[name] = problems + (
            [f"[SENTINEL_NO_QUORUM] its Sentinel cannot reach a quorum ({quorum})"] if quorum else []
        )
    return {name: problems for name, problems in found.items() if problems}
