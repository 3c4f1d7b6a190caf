"""The health verdict of a run, computed from the module results that its hosts have registered. Pure.

Each host reports its own view, which may be partial or predate a repair, so those reports are warnings. Failures come
from redis_health and citus_health, which check a whole deployment that was changed or observed to be unavailable.
"""

import re

from ...module_utils.host.codes import add_context_to_message, extract_error_code, strip_error_code
from ...module_utils.host.quoting import escape_unprintable
from .severity import is_critical

VERIFIED = ("__redis_verified", "__citus_verified")
# Problems that a failed connection to the inventory's address and port can cause.
UNREACHABLE = {"REDIS_PRIMARY_UNAVAILABLE", "SENTINEL_NO_QUORUM", "SENTINEL_NO_PRIMARY", "CLUSTER_SLOTS_UNCOVERED"}
# Problems that end when a replica has synchronized. The text of each message starts with the replica's host.
SYNCHRONIZING = {
    "REDIS_REPLICA_LINK_DOWN",
    "REDIS_REPLICA_LOADING",
    "CLUSTER_REPLICA_LINK_DOWN",
    "CLUSTER_NODE_LOADING",
}
# Pairs of (register, key of the part that contains "health"), most recent first.
INSTANCE = (
    ("__redis_connections_verified", None),
    ("__redis_restarted", None),
    ("__redis_configured", None),
    ("__redis_observed", "instance"),
    ("__observed", "instance"),
)
SENTINEL = (
    ("__redis_sentinel_verified", None),
    ("__redis_sentinel_observed", "sentinel"),
    ("__redis_observed", "sentinel"),
    ("__observed", "sentinel"),
)
CLUSTER = (
    ("__citus_verified", None),
    ("__citus_joined", None),
    ("__citus_observed", "cluster"),
    ("__observed", "cluster"),
)
PATRONI = (("__citus_observed", "node"), ("__observed", "node"))
ETCD = (("__etcd_verified", None), ("__citus_observed", "etcd"), ("__observed", "etcd"))
UNITS = (
    (("__cache_installed", None), ("__observed", "cache")),
    (("__redis_backup_installed", None), ("__observed", "backup")),
    (("__monitoring_configured", None), ("__observed", "exporters")),
)


def build_health_check_result(hosts, strict):
    """Return the task result of the final health check. `hosts` is {host: its registered results}.

    The task fails on critical problems, and also on warnings if `strict` is true.
    """
    verified = _collect_final_health_check_problems(hosts)
    failures = [
        add_context_to_message(scope, text) for scope, texts in verified.items() for text in texts if is_critical(text)
    ]
    failures += _find_quorum_errors_in_sentinel_only_run(hosts)
    etcd = _collect_etcd_problems(hosts)
    failures += [text for text in etcd if extract_error_code(text) == "ETCD_NO_QUORUM"]
    warnings = list(etcd)
    results = [registers.get("__redis_verified") or {} for registers in hosts.values()]
    synchronized = {host for result in results for host in result.get("synchronized", [])}
    for scope, message in _collect_health_problems(hosts):
        if extract_error_code(message) in SYNCHRONIZING and strip_error_code(message).split()[0] in synchronized:
            continue
        if extract_error_code(message) == "SENTINEL_NO_QUORUM":
            warnings.append(
                add_context_to_message(
                    scope, f"[SENTINEL_ISOLATED] this Sentinel cannot start a failover: {strip_error_code(message)}"
                )
            )
        elif scope not in verified or not is_critical(message):
            warnings.append(add_context_to_message(scope, message))
    found = list(dict.fromkeys(failures + warnings))
    failures = found if strict else failures
    result = {"health": found, "warnings": [text for text in found if text not in failures]}
    if not failures:
        return result
    reason = "problems, and health_strict is set" if strict else "critical problems"
    heading = (
        f"[HEALTH_CHECK_FAILED] The health check found {reason}. Run playbooks/doctor.yml to see the causes and "
        "suggested fixes."
    )
    return {
        **result,
        "failed": True,
        "msg": "\n".join([heading, *(f"- {escape_unprintable(text)}" for text in failures)]),
    }


def _collect_etcd_problems(hosts):
    """Return the etcd health problems that the best-connected etcd member reports.

    A member that is cut off from the network reports healthy peers as down. So prefer a member that has quorum, and
    then the one with the fewest problems.
    """
    views = [view for each in hosts.values() if (view := _find_latest_health_result(each, ETCD)) is not None]
    best: list = min(views, key=lambda view: ("ETCD_NO_QUORUM" in map(extract_error_code, view), len(view)), default=[])
    return [add_context_to_message("Citus", text) for text in best]


def _find_quorum_errors_in_sentinel_only_run(hosts):
    """Return the errors about a lost Sentinel quorum, for a run that includes only Sentinel hosts.

    Return [] if the run includes a Redis instance, because that instance's health check covers the quorum.
    """
    if any(
        "instance" in (each.get(name) or {}) for each in hosts.values() for name in ("__redis_observed", "__observed")
    ):
        return []
    reports = [add_context_to_message(*report) for report in _collect_health_problems(hosts)]
    return [text for text in reports if extract_error_code(text) == "SENTINEL_NO_QUORUM"]


def _collect_final_health_check_problems(hosts):
    """Return the problems that the final health checks found, as {deployment or cluster: messages}.

    A host that is cut off from the network reports healthy peers as down. So if several hosts checked a deployment, the
    result with the fewest problems is used.
    """
    results = [
        result for registers in hosts.values() for name in VERIFIED if "scope" in (result := registers.get(name) or {})
    ]
    views = {result["scope"]: result["health"] for result in sorted(results, key=lambda each: -len(each["health"]))}
    if _has_pending_port_or_bind_change(hosts):
        # A server still listens on its previous port, so only the hosts' own reports show whether it is down.
        reported = {scope for scope, text in _collect_health_problems(hosts) if is_critical(text)}
        for scope in views.keys() - reported:
            views[scope] = [text for text in views[scope] if extract_error_code(text) not in UNREACHABLE]
    return views


def _has_pending_port_or_bind_change(hosts):
    changes = ("__redis_configured", "__redis_sentinel_changed")
    pending = [
        text for each in hosts.values() for name in changes for text in (each.get(name) or {}).get("pending", [])
    ]
    return any(re.search(r"\b(port|bind)\b", text) for text in pending)


def _collect_health_problems(hosts):
    """Yield (affected host or deployment, message) for each health problem in the hosts' latest results."""
    for host, registers in hosts.items():
        instance = _find_latest_health_result(registers, INSTANCE) or {"deployment": [], "instance": []}
        deployment = registers.get("redis_deployment")
        yield from ((f"deployment {deployment}", text) for text in instance["deployment"])
        yield from ((host, text) for text in instance["instance"])
        for name, texts in (_find_latest_health_result(registers, SENTINEL) or {}).items():
            yield from ((f"deployment {name}", add_context_to_message(host, text)) for text in texts)
        yield from (("Citus", text) for text in _find_latest_health_result(registers, CLUSTER) or [])
        yield from (("Citus", text) for text in _find_latest_health_result(registers, PATRONI) or [])
        yield from ((host, text) for sources in UNITS for text in _find_latest_health_result(registers, sources) or [])


def _find_latest_health_result(registers, sources):
    results = (registers.get(name) or {} for name, _part in sources)
    parts = [result if part is None else result.get(part) or {} for result, (_name, part) in zip(results, sources)]
    return next((part["health"] for part in parts if "health" in part), None)
