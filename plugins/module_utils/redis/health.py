"""The conditions under which a Redis deployment rejects writes or cannot fail over. Does no I/O.

A run's health check and the doctor both apply these rules. A finding about one instance has the value `host`.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ..host.findings import Finding
from ..host.formatting import format_size
from ..host.quoting import format_extra_variable
from . import current_primary, replies, topology, write_block
from .info import Info
from .probe import Failure
from .topology import Deployment, NodeState, SentinelState, View

# -- Writes. The conditions follow processCommand() in the server's src/server.c, and explain a failed probe.

# The directives that check_writes() needs.
WRITE_SETTINGS = ("min-replicas-to-write", "save", "stop-writes-on-bgsave-error")
UNBLOCK_REMEDY = (
    "A {operation} has blocked writes. If it is no longer running, repeat its command to resume it, or run "
    "cistern.core.redis{option} to abandon it and keep the current data."
)
DELETED_MEMBER_REMEDY = (
    "If you deleted its host from the inventory, put it back, and remove it with cistern.core.redis_remove -e "
    "cistern_target=<host>, after a switchover if it is the primary."
)
PAUSE_REMEDY = (
    "Writes seem to be paused. Unless a switchover, a backup or a shutdown is in progress, run CLIENT UNPAUSE, or "
    "FAILOVER ABORT if INFO replication shows a master_failover_state other than no-failover."
)
# A full server falls slightly below its limit whenever a client buffer is released.
HEADROOM_BYTES, HEADROOM_RATIO = 1 << 20, 0.01


def check_writes(host: str, info: Info, settings: Mapping[str, str]) -> Iterator[Finding]:
    """Yield the reasons why a primary rejects writes. That is expected if another site has replaced this one."""
    block = write_block.identify(settings.get(write_block.DIRECTIVE))
    if is_out_of_memory(info):
        yield Finding(
            "REDIS_OUT_OF_MEMORY",
            f"{host} rejects writes: it uses {format_size(info.get_int('used_memory'))}, maxmemory is "
            f"{format_size(info.get_int('maxmemory'))}, and {info.get_text('maxmemory_policy')} cannot evict a key",
            "Raise maxmemory.",
            values={"host": host},
        )
    if are_writes_blocked_by_failed_snapshot(info, settings) or are_writes_blocked_by_aof_error(info):
        yield Finding(
            "REDIS_DISK_ERROR",
            f"{host} rejects writes (MISCONF) because it cannot save its data",
            "Check its log, and the free space and permissions of its data directory.",
            values={"host": host},
        )
    if has_too_few_replicas(info, settings) and not write_block.is_retired(block.value):
        option = " with -e cistern_confirm=reopen:<deployment>" if block is write_block.Block.RESTORE else ""
        unblock = UNBLOCK_REMEDY.format(operation=block.name.lower(), option=option)
        yield Finding(
            "REDIS_TOO_FEW_REPLICAS",
            f"{host} rejects writes: {info.get_int('min_slaves_good_slaves')} replicas are in sync, and "
            f"min-replicas-to-write is {settings['min-replicas-to-write']}",
            unblock if block else "Start or reconnect the replicas.",
            values={"host": host},
        )


def explain_failed_probe(host: str, failure: Failure) -> Finding:
    """Return the finding for a failed probe that no other check explains. `kind` is "" if there was no reply."""
    kind = replies.classify(failure.reply).name if failure.reply else ""
    is_paused = failure.operation == "write" and failure.error == "timed out"
    return Finding(
        "REDIS_NOT_SERVING",
        f"a test {failure.operation} on {host} failed: {failure.reply or failure.error}",
        PAUSE_REMEDY if is_paused else replies.suggest_remedy(failure.reply),
        values={
            "host": host,
            "operation": failure.operation,
            "kind": kind,
            "reply": failure.reply,
            "error": failure.error,
        },
    )


def explain_retirement(name: str) -> Finding:
    option = format_extra_variable("cistern_confirm", write_block.format_reopen_confirmation(name))
    return Finding(
        "REDIS_SITE_RETIRED",
        f"{name} is retired and rejects writes, because another site was promoted in its place",
        "If that promotion was interrupted, repeat it. To follow that site, run cistern.core.redis with "
        "redis_external_primary in the inventory. To accept writes "
        f"again, without those of that site, stop that site and run cistern.core.redis with {option}",
    )


def explain_ignored_source(name: str) -> Finding:
    return Finding(
        "REDIS_SOURCE_IGNORED",
        f"redis_external_primary is ignored, because {name} was promoted and accepts writes",
        "Remove the variable. To give up this site's data and follow that server, run once without the variable first",
    )


def can_evict(info: Info) -> bool:
    policy = info.get_text("maxmemory_policy")
    return policy.startswith("allkeys-") or (policy.startswith("volatile-") and info.expiring_keys > 0)


def is_out_of_memory(info: Info) -> bool:
    """Whether writes fail with OOM. Replication and AOF buffers do not count towards maxmemory."""
    limit, used = info.get_int("maxmemory"), info.get_int("used_memory") - info.get_int("mem_not_counted_for_evict", 0)
    return is_at_maxmemory(used, limit) and not (info.keys and can_evict(info))


def is_at_maxmemory(used: int, limit: int) -> bool:
    return limit > 0 and used >= limit - min(HEADROOM_BYTES, HEADROOM_RATIO * limit)


def are_writes_blocked_by_failed_snapshot(info: Info, settings: Mapping[str, str]) -> bool:
    """Whether writes fail with MISCONF until a snapshot succeeds."""
    stops = settings.get("stop-writes-on-bgsave-error") == "yes" and bool(settings.get("save"))
    return stops and info.get_text("rdb_last_bgsave_status", "") != "ok"


def are_writes_blocked_by_aof_error(info: Info) -> bool:
    """Whether writes fail with MISCONF until the AOF is writable."""
    return info.is_set("aof_enabled") and info.get_text("aof_last_write_status", "ok") != "ok"


def has_too_few_replicas(info: Info, settings: Mapping[str, str]) -> bool:
    """Whether a primary rejects writes with NOREPLICAS, because it has fewer good replicas than min-replicas-to-write.

    False if that check is disabled, in which case INFO has no min_slaves_good_slaves field.
    """
    required = int(settings.get("min-replicas-to-write") or 0)
    return info.get_int("min_slaves_good_slaves", required) < required


# -- The primary and the Sentinels of a deployment other than a cluster


def is_synchronizing(state: NodeState) -> bool:
    """Whether an instance is loading its data, or is a replica whose link to its primary is not up yet."""
    return state.is_loading or (state.is_replica and not state.is_link_up)


def check_primary(deployment: Deployment, seen: View) -> list[Finding]:
    """Return a problem unless exactly one instance is a primary. The value `hosts` lists the primaries."""
    hosts = deployment.hosts
    primaries = [hosts[endpoint] for endpoint, state in seen.nodes.items() if state.is_primary]
    if not primaries:
        states = "; ".join(f"{hosts[endpoint]}: {state.error or 'replica'}" for endpoint, state in seen.nodes.items())
        reply = next((state.reply for state in seen.nodes.values() if state.reply), "")
        remedy = replies.suggest_remedy(reply) if reply else ""
        problem = f"no primary is available ({states})"
        if unknown := {state.upstream for state in seen.nodes.values() if state.is_link_up} - {None, *hosts}:
            problem += f", and the replicas follow {min(map(str, unknown))}, which is not in the inventory"
            remedy = DELETED_MEMBER_REMEDY
        return [Finding("REDIS_PRIMARY_UNAVAILABLE", problem, remedy, values={"hosts": []})]
    if len(primaries) > 1:
        problem = f"more than one instance is a primary (split brain): {', '.join(primaries)}"
        return [Finding("REDIS_MULTIPLE_PRIMARIES", problem, values={"hosts": primaries})]
    return []


def check_sentinels(deployment: Deployment, seen: View) -> list[Finding]:
    """Return a problem if the Sentinels cannot fail over, or cannot direct clients to a working primary.

    The states in `seen.sentinels` must include `quorum_error`.
    """
    # The Sentinels do not monitor a deployment that follows an external primary.
    if not seen.sentinels or any(state.source for state in seen.nodes.values()):
        return []
    hosts = {each.endpoint: each.host for each in deployment.sentinels}
    errors = {endpoint: _explain_no_quorum(deployment, state) for endpoint, state in seen.sentinels.items()}
    quorate = {endpoint: state for endpoint, state in seen.sentinels.items() if not errors[endpoint]}
    # CKQUORUM counts only the peers that a Sentinel has discovered, and notices their loss with a delay.
    if not quorate or 2 * sum(bool(state.primary) for state in seen.sentinels.values()) <= len(seen.sentinels):
        failing = {hosts[endpoint]: error for endpoint, error in errors.items() if error}
        reasons = "; ".join(f"{host}: {error}" for host, error in failing.items())
        problem = f"the Sentinels have no quorum, so failover is impossible ({reasons})"
        return [Finding("SENTINEL_NO_QUORUM", problem, values={"hosts": list(failing)})]
    decision = current_primary.determine_primary(
        deployment, topology.use_inventory_endpoints(View(seen.nodes, quorate), deployment)
    )
    if decision.primary and not all("s_down" in state.flags for state in quorate.values()):
        return []
    reason = f"they consider {deployment.hosts[decision.primary]} down" if decision.primary else decision.finding.text
    return [Finding("SENTINEL_NO_PRIMARY", f"the Sentinels cannot direct clients to a working primary: {reason}")]


def _explain_no_quorum(deployment: Deployment, state: SentinelState) -> str:
    """Return the reason why a Sentinel cannot lead a failover, or ""."""
    return state.quorum_error if state.primary else state.error or f"does not monitor {deployment.monitor_name}"
