"""Plan a switchover, or refuse it if it is unsafe. Does no I/O."""

from ...host.codes import add_default_error_code
from ...host.errors import Refused
from ...host.findings import Finding
from .. import modes, topology
from ..topology import Deployment
from .contract import Have, Step, Want

# A switchover adds this offset to settings, so that a later run can recognize them and recover the original values. It
# makes a replica the last choice (replica-priority), blocks writes (REPLICAS) and disables pings (PING).
TEMPORARY_OFFSET = 1000000
REPLICAS, LAG, PING = "min-replicas-to-write", "min-replicas-max-lag", "repl-ping-replica-period"


class SentinelsNotReady(Refused):
    """No Sentinel is ready for a failover. This is temporary after a restart, until the Sentinels have reconnected."""


def plan_switchover(want: Want, have: Have) -> list[Step]:
    """Return the ordered steps of a switchover, or [] if the target is already primary and no cleanup is needed."""
    deployment, target, primary = want["deployment"], want["target"], have["primary"]
    hosts = topology.map_endpoints_to_hosts(deployment)
    if target is not None and target not in hosts:
        raise Refused(
            Finding(
                "SWITCHOVER_UNKNOWN_TARGET",
                f"{target} is not an instance of {deployment['name']}; choose one of: {', '.join(hosts.values())}",
            )
        )
    if primary is None or primary not in hosts or not have["settled"]:
        why = add_default_error_code("[REDIS_PRIMARY_UNKNOWN]", have["why"])
        raise Refused(why if have["settled"] else f"{why}; rerun once this is resolved")
    steps = _plan_cleanup_after_interruption(have, primary)
    # An instance that was left paused or detached must resynchronize first.
    recovering = {step["endpoint"] for step in steps if step["do"] in ("follow", "restore")} - {primary}
    if recovering:
        steps.append({"do": "wait_in_sync"})
    if target == primary:
        return steps
    others = {endpoint: state for endpoint, state in have["nodes"].items() if endpoint not in recovering}
    problems = topology.find_replication_problems(
        deployment, {"nodes": others, "sentinels": have["sentinels"]}, primary
    )
    if problems:
        raise Refused("; ".join(problems))
    priorities = {
        endpoint: state["priority"] % TEMPORARY_OFFSET
        for endpoint, state in have["nodes"].items()
        if endpoint != primary
    }
    candidates = [endpoint for endpoint in hosts if priorities.get(endpoint)]
    if target and target not in candidates:
        raise Refused(
            Finding(
                "SWITCHOVER_TARGET_PRIORITY_ZERO",
                f"{hosts[target]} has replica-priority 0, which excludes it from promotion",
            )
        )
    if not candidates:
        raise Refused(
            Finding("SWITCHOVER_NO_CANDIDATE", f"{deployment['name']} has no replica that may become primary")
        )
    if modes.get_deployment_mode(deployment).has_sentinels:
        return steps + _plan_with_sentinel(deployment, target, have, primary, candidates, priorities)
    best = target or min(candidates, key=lambda endpoint: _compute_promotion_rank(have["nodes"][endpoint]))
    return steps + _plan_without_sentinel(deployment, best, have, primary)


def _plan_cleanup_after_interruption(have: Have, primary: str) -> list[Step]:
    """Return the steps that clean up after an interrupted switchover."""
    steps: list[Step] = []
    for endpoint, state in have["nodes"].items():
        if not state["answers"]:
            continue
        if endpoint != primary and have["nodes"][primary]["answers"] and state["of"] != primary:
            steps.append({"do": "follow", "endpoint": endpoint, "of": primary})
        if state["priority"] >= TEMPORARY_OFFSET:
            steps.append({"do": "lower", "endpoint": endpoint, "to": state["priority"] % TEMPORARY_OFFSET})
        for name, value in state["settings"].items():
            if value >= TEMPORARY_OFFSET:
                steps.append({"do": "restore", "endpoint": endpoint, "setting": name, "to": value % TEMPORARY_OFFSET})
    return steps


def _compute_promotion_rank(state):
    """Return a sort key that orders replicas as Sentinel does."""
    return state["priority"] % TEMPORARY_OFFSET, -state["offset"], state["run_id"]


def _plan_with_sentinel(deployment: Deployment, target, have: Have, primary: str, candidates, priorities) -> list[Step]:
    coordinator = _select_sentinel_to_run_failover(deployment, have, [target] if target else candidates)
    # Sentinel selects the lowest priority value. The offset only breaks ties.
    rivals = [
        endpoint
        for endpoint in candidates
        if target and endpoint != target and priorities[endpoint] <= priorities[target]
    ]
    lower_ranked = [
        endpoint
        for endpoint in candidates
        if target and endpoint != target and priorities[endpoint] > priorities[target]
    ]
    steps: list[Step] = [
        {"do": "prefer", "endpoint": endpoint, "to": priorities[endpoint] + TEMPORARY_OFFSET, "for": target}
        for endpoint in rivals
    ]
    if rivals:
        seen = {endpoint: priorities[endpoint] + TEMPORARY_OFFSET for endpoint in rivals}
        seen.update({endpoint: priorities[endpoint] for endpoint in [target, *lower_ranked]})
        steps.append({"do": "wait_priorities", "by": coordinator, "priorities": seen})
    eligible = (
        [target]
        if target
        else sorted(candidates, key=lambda endpoint: _compute_promotion_rank(have["nodes"][endpoint]))
    )
    steps += _plan_write_pause(have, primary, candidates, {"by": coordinator, "for": eligible[0]})
    steps += [
        {"do": "fail over", "by": coordinator, "among": eligible},
        {"do": "follow", "endpoint": primary, "of": target},
        {"do": "resume", "endpoint": primary},
    ]
    steps += [{"do": "lower", "endpoint": endpoint, "to": priorities[endpoint]} for endpoint in rivals]
    return [*steps, {"do": "wait_in_sync"}]


def _plan_without_sentinel(deployment: Deployment, target, have: Have, primary: str) -> list[Step]:
    names = [endpoint for endpoint in topology.map_endpoints_to_hosts(deployment) if endpoint not in (primary, target)]
    others: list[Step] = [{"do": "follow", "endpoint": endpoint, "of": target} for endpoint in names]
    return [
        *_plan_write_pause(have, primary, [target]),
        {"do": "promote", "endpoint": target},
        # Demote the old primary first. Until then there are two primaries, and neither accepts writes.
        {"do": "follow", "endpoint": primary, "of": target},
        *others,
        {"do": "resume", "endpoint": primary},
        {"do": "wait_in_sync"},
    ]


def _plan_write_pause(have: Have, primary: str, candidates, moment=None) -> list[Step]:
    return [
        {
            "do": "pause" if supports_client_pause_write(have["nodes"][primary]["version"]) else "close",
            "endpoint": primary,
            "moment": moment,
        },
        {"do": "catch up", "among": candidates},
    ]


def supports_client_pause_write(version):
    """Whether this Redis version has CLIENT PAUSE WRITE, which was added in 6.2."""
    return [int(part) for part in version.split(".")[:2]] >= [6, 2]


def _select_sentinel_to_run_failover(deployment: Deployment, have: Have, needed):
    """Return the endpoint of the Sentinel that should run the failover. Raises SentinelsNotReady if none can.

    It must have a quorum and list the replicas in `needed` as healthy. The Sentinel that runs a failover reports the
    new primary later than the others. Clients query the first Sentinel in the inventory, so the last one is preferred.
    """
    hosts, problems = topology.map_endpoints_to_hosts(deployment), []
    for sentinel in reversed(deployment["sentinels"]):
        endpoint = topology.get_endpoint(sentinel)
        state, name = have["sentinels"][endpoint], f"the Sentinel on {sentinel['host']}"
        unseen = [hosts[each] for each in needed if not _is_replica_healthy(state.get("knows", {}).get(each))]
        if not state["answers"]:
            problems.append(f"[SENTINEL_UNREACHABLE] {name} is unreachable ({state['why']})")
        elif state["primary"] != have["primary"]:
            problems.append(f"[SENTINEL_MONITOR_MISSING] {name} does not monitor {deployment['name']}")
        elif state["quorum"]:
            problems.append(f"[SENTINEL_NO_QUORUM] {name} has no quorum for a failover: {state['quorum']}")
        elif state["tilt"]:
            problems.append(
                f"[SENTINEL_TILT_MODE] {name} is in TILT mode after a clock change or a stall, and resumes within 30 s"
            )
        elif unknown := [
            each for each, seen in state["knows"].items() if each not in hosts and _is_replica_healthy(seen)
        ]:
            problems.append(
                f"[SENTINEL_UNKNOWN_REPLICA] {name} could promote {', '.join(unknown)}, which is not in the "
                "inventory; stop that replica and run SENTINEL RESET, or add the replica to the inventory"
            )
        elif unseen:
            problems.append(
                f"[SENTINEL_REPLICA_UNREACHABLE] {name} does not list {', '.join(unseen)} as a healthy replica"
            )
        else:
            return endpoint
    raise SentinelsNotReady(
        "[SWITCHOVER_NO_USABLE_SENTINEL] no Sentinel can perform the switchover: " + "; ".join(problems)
    )


def _is_replica_healthy(seen):
    return bool(seen) and not {"s_down", "o_down", "disconnected"} & set(seen["flags"])


def describe_step(step: Step, hosts, took=None) -> str:
    """Return the operator message for a switchover step.

    `hosts` is {endpoint: inventory host}; `took` is the write pause in seconds.
    """
    host, among = hosts.get(step.get("endpoint")), [hosts[each] for each in step.get("among", [])]
    if step["do"] == "prefer":
        return (
            f"[SWITCHOVER_DEPRIORITIZE_REPLICA] temporarily set replica-priority of {host} to {step['to']}, so that "
            f"the Sentinels choose {hosts[step['for']]}"
        )
    if step["do"] == "lower":
        return f"[SWITCHOVER_RESTORE_PRIORITY] set replica-priority of {host} back to {step['to']}"
    if step["do"] == "restore":
        return f"[SWITCHOVER_RESTORE_SETTING] set {step['setting']} of {host} back to {step['to']}"
    if step["do"] == "fail over":
        return (
            "[SWITCHOVER_START_FAILOVER] fail over to "
            f"{among[0] if len(among) == 1 else 'the best of ' + ', '.join(among)}"
        )
    if step["do"] == "follow":
        return f"[SWITCHOVER_ATTACH_REPLICA] make {host} a replica of {hosts.get(step['of'], 'the new primary')}"
    if step["do"] == "resume":
        return "[SWITCHOVER_RESUME_WRITES] resume writes" + (f" after {took:.1f} s" if took is not None else "")
    return {
        "wait_priorities": "[SWITCHOVER_WAIT_FOR_PRIORITIES] wait until the Sentinels see the new priorities",
        "pause": f"[SWITCHOVER_PAUSE_WRITES] pause writes on {host}",
        "close": f"[SWITCHOVER_REJECT_WRITES] block writes on {host}",
        "catch up": (
            f"[SWITCHOVER_WAIT_FOR_OFFSET] wait until {', '.join(among)} {'have' if len(among) > 1 else 'has'} caught "
            "up"
        ),
        "promote": f"[SWITCHOVER_PROMOTE_REPLICA] promote {host}",
        "wait_in_sync": "[SWITCHOVER_WAIT_FOR_SYNC] wait until all replicas are in sync",
    }[step["do"]]
