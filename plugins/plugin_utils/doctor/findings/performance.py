"""Check a Redis server's performance: connections, slow commands, latency, CPU and hit rate. Pure."""

from ....module_utils.host.formatting import format_size
from ..context import format_duration, format_percent, format_redis_cli
from .memory import suggest_maxmemory


def collect_findings(case):
    for host, want, state in case.iter_hosts_with_component("redis"):
        if "connected_clients" in state.get("info", {}):
            yield from _check_client_connections(case, host, want, state)
            yield from _check_latency_and_load(case, host, want, state)
            yield from _check_hit_rate(case, host, want, state)


def _check_client_connections(case, host, want, state):
    info, before = state["later"], state["info"]
    max_clients = int(state.get("config", {}).get("maxclients") or info.get("maxclients", 0))
    evidence = {
        "connected_clients": f"{info['connected_clients']} clients",
        "maxclients": f"{max_clients} clients",
        "rejected_connections": f"{info['rejected_connections']} since startup",
    }
    fix = format_redis_cli(want, "client list")
    if info["rejected_connections"]:
        is_rising = info["rejected_connections"] > before["rejected_connections"]
        yield case.make_finding(
            "clients-rejected",
            host,
            f"Connections {'are being' if is_rising else 'were'} rejected because maxclients was reached.",
            evidence,
            fix,
            "critical" if is_rising else "",
        )
    if max_clients and info["connected_clients"] >= case.limits["clients_ratio"] * max_clients:
        yield case.make_finding(
            "clients-near-limit", host, "The number of clients is close to maxclients.", evidence, fix
        )
    if info["blocked_clients"]:
        evidence = {"blocked_clients": f"{info['blocked_clients']} clients"}
        yield case.make_finding("clients-blocked", host, "Clients are waiting in blocking commands.", evidence, fix)


def _check_latency_and_load(case, host, want, state):
    limits = case.limits
    slow = [each for each in state["slow"] if each["ms"] >= limits["slow_command_ms"]]
    if slow:
        worst = sorted(slow, key=lambda each: -each["ms"])[:5]
        lines = [
            f"{each['command']}: {each['ms']:.0f} ms, {format_duration(each['seconds_ago'])} ago" for each in worst
        ]
        fix = format_redis_cli(want, "slowlog get 10")
        yield case.make_finding(
            "slow-commands", host, "Slow commands blocked the server in the last hour.", {"slowest": lines}, fix
        )
    events = {name: each for name, each in state["latency"].items() if each["max_ms"] >= limits["latency_event_ms"]}
    if events:
        lines = [
            f"{name}: {each['max_ms']} ms, {format_duration(each['seconds_ago'])} ago" for name, each in events.items()
        ]
        fix = format_redis_cli(want, "latency doctor")
        yield case.make_finding(
            "latency-events", host, "The latency monitor recorded spikes in the last hour.", {"events": lines}, fix
        )
    if state["ping_ms"] >= limits["ping_ms"]:
        evidence = {"PING on the host": f"{state['ping_ms']} ms"}
        fix = format_redis_cli(want, "--intrinsic-latency 10")
        yield case.make_finding("ping-slow", host, "The server responds slowly to a local PING.", evidence, fix)
    busy = sum(state["later"][name] - state["info"][name] for name in ("used_cpu_sys", "used_cpu_user"))
    if state["seconds"] and busy / state["seconds"] >= limits["cpu_ratio"]:
        evidence = {"CPU": f"{format_percent(busy, state['seconds'])} of a core over {state['seconds']} s"}
        fix = format_redis_cli(want, "info commandstats")
        yield case.make_finding("cpu-busy", host, "The server's CPU usage is high.", evidence, fix)
    commands = state["info"]["total_commands_processed"]
    mean = state["info"]["total_net_output_bytes"] / commands if commands else 0
    if commands >= limits["hit_rate_lookups"] and mean >= 1024 * limits["reply_kb"]:
        fix = format_redis_cli(want, "--bigkeys")
        evidence = {"mean reply": format_size(mean, narrow=True)}
        yield case.make_finding(
            "replies-large", host, "Replies are large, which costs bandwidth and client time.", evidence, fix
        )


def _check_hit_rate(case, host, want, state):
    info = state["info"]
    lookups = info["keyspace_hits"] + info["keyspace_misses"]
    if lookups < case.limits["hit_rate_lookups"] or info["keyspace_hits"] >= case.limits["hit_rate"] * lookups:
        return
    removals = {name: info[f"{name}_keys"] for name in ("evicted", "expired")}
    # A replica also counts replicated deletions as commands, but has no lookups.
    calls = [dict(part.split("=") for part in str(text).split(",")) for name, text in info.items() if "cmdstat" in name]
    removals["deleted"] = sum(int(each.get("calls", 0)) for each in calls)
    cause = max(removals, key=lambda name: removals[name]) if any(removals.values()) else "expired"
    causes = {
        "evicted": "maxmemory is too low",
        "expired": "TTLs are too short",
        "deleted": "keys are invalidated often",
    }
    evidence = {
        "hit rate": f"{format_percent(info['keyspace_hits'], lookups)} of {lookups} lookups",
        **{
            name: f"{number} {'keys' if name != 'deleted' else 'calls of DEL and UNLINK'}"
            for name, number in removals.items()
        },
        "likely cause": causes[cause] if removals[cause] else "keys are read before they are written",
    }
    fixes = {
        "expired": "info stats | grep -E '^(expired_keys|keyspace)'",
        "deleted": "info commandstats | grep -E 'cmdstat_(del|unlink|set|get)'",
    }
    advice, fix = suggest_maxmemory(case, host) if cause == "evicted" else ({}, format_redis_cli(want, fixes[cause]))
    yield case.make_finding("hit-rate-low", host, "The hit rate is low.", evidence | advice, fix)
