"""Check a Redis server's memory: maxmemory, eviction, fragmentation and swap. Pure."""

from ....module_utils.host.formatting import format_redis_size, format_size
from ....module_utils.redis import health
from ....module_utils.redis.instance.setting_risks import FULL_RATIO
from ..context import format_percent, format_redis_cli

# Evictions between the two INFO samples that cause a finding.
MIN_EVICTIONS = 1
MIN_LIMIT_BYTES = 64 << 20
# The rest of a machine's memory is left for forks, buffers and the operating system.
MACHINE_RATIO = 0.75


def collect_findings(case):
    for host, want, state in case.iter_hosts_with_component("redis"):
        if "used_memory" in state.get("info", {}):
            yield from _check_maxmemory_and_eviction(case, host, want, state)
            yield from _check_fragmentation_and_swap(case, host, want, state)
    yield from _check_total_maxmemory_fits_ram(case)


def count_keys(info):
    """Return (all keys, keys with a TTL) from the keyspace section of INFO."""
    databases = [
        dict(part.split("=") for part in str(text).split(",")) for name, text in info.items() if name[:2] == "db"
    ]
    return tuple(sum(int(each.get(kind, 0)) for each in databases) for kind in ("keys", "expires"))


def suggest_maxmemory(case, host, may_lower=False):
    """Suggest a maxmemory that exceeds the memory in use and fits in RAM. Return (details, shell command).

    If no such value exists, the command lists the largest keys instead.
    """
    want, memory = case.want["hosts"][host], case.get_observed_state(host, "machine")["memory"]
    info = case.get_observed_state(host, "redis").get("info", {})
    used, limit = info.get("used_memory", 0), 0 if may_lower else info.get("maxmemory", 0)
    others = [each for other, each in _get_maxmemory_by_host(case, host).items() if other != host]
    budget = MACHINE_RATIO * memory["total"]
    # If the other instances are oversized too, the next runs of the doctor report them.
    ceiling = min(max(budget - sum(others), budget / (len(others) + 1) if may_lower else 0), used + memory["available"])
    megabytes = int(ceiling if may_lower else min(ceiling, max(2 * used, 2 * limit, MIN_LIMIT_BYTES))) >> 20
    if not used or megabytes << 20 <= max(limit, used / FULL_RATIO):
        advice = "The machine has too little memory for a suitable maxmemory. Delete keys or add memory."
        return {"recovery": advice}, format_redis_cli(want["redis"], "--bigkeys")
    advice = f"The command is temporary. Also set maxmemory: {megabytes}mb in redis_config and run the playbook."
    return {"recovery": advice}, format_redis_cli(want["redis"], f"config set maxmemory {megabytes}mb")


def _get_maxmemory_by_host(case, host):
    """Return {inventory host: maxmemory} for all Redis instances that run on the same machine as `host`."""
    hosts = case.want["hosts"]
    return {
        other: state.get("info", {}).get("maxmemory", 0)
        for other, _want, state in case.iter_hosts_with_component("redis")
        if hosts[other]["machine"] == hosts[host]["machine"]
    }


def _check_maxmemory_and_eviction(case, host, want, state):
    info = state["later"]
    used, limit, policy = info["used_memory"], info["maxmemory"], info["maxmemory_policy"]
    keys, expires = count_keys(info)
    evidence = {
        "used_memory": format_redis_size(used),
        "maxmemory": f"{format_redis_size(limit)} ({format_percent(used, limit)} used)" if limit else "0, no limit",
        "maxmemory-policy": policy,
        "keys": f"{keys}, {expires} with a TTL",
    }
    advice, fix = suggest_maxmemory(case, host)
    evidence |= advice
    if not limit:
        message = "maxmemory is 0, so the server can use all of the machine's memory."
        yield case.make_finding("memory-unlimited", host, message, evidence, fix)
        return
    is_near_limit = used >= case.limits["memory_ratio"] * limit
    if health.is_out_of_memory(info, keys, expires):
        message = "The server has reached maxmemory and cannot evict keys, so writes fail (OOM)."
        yield case.make_finding("memory-full", host, message, evidence, fix)
    elif is_near_limit and not health.can_evict(info, expires):
        message = "The server is close to maxmemory and cannot evict keys, so writes will fail soon."
        yield case.make_finding("memory-near-limit", host, message, evidence, fix)
    elif is_near_limit:
        yield case.make_finding("memory-at-limit", host, "The cache is full and evicts keys as needed.", evidence, fix)
    evicted = info["evicted_keys"] - state["info"]["evicted_keys"]
    if evicted >= MIN_EVICTIONS:
        evidence = {**evidence, "evicted": f"{evicted} keys in {state['seconds']} s, {info['evicted_keys']} in total"}
        yield case.make_finding("memory-evicting", host, "The server is evicting keys.", evidence, fix)
    if keys >= case.limits["keys_without_ttl_keys"] and keys - expires > case.limits["keys_without_ttl_ratio"] * keys:
        # Only the allkeys-* policies evict keys without a TTL.
        severity = "" if policy.startswith("allkeys-") else "warning"
        evidence = {
            "keys": f"{keys} keys",
            "without a TTL": f"{keys - expires} keys ({format_percent(keys - expires, keys)})",
        }
        yield case.make_finding(
            "keys-without-ttl",
            host,
            "Many keys have no TTL, so they stay in memory until they are deleted or evicted.",
            evidence,
            format_redis_cli(want, "--scan --pattern '*' | head"),
            severity,
        )


def _check_fragmentation_and_swap(case, host, want, state):
    info, limits = state["info"], case.limits
    overhead = info["used_memory_rss"] - info["used_memory"]
    if overhead > limits["fragmentation_mb"] * (1 << 20) and info["used_memory_rss"] > (
        limits["fragmentation_ratio"] * info["used_memory"]
    ):
        evidence = {
            "mem_fragmentation_ratio": str(info["mem_fragmentation_ratio"]),
            "used_memory": format_size(info["used_memory"]),
            "used_memory_rss": format_size(info["used_memory_rss"]),
        }
        fix = format_redis_cli(want, "memory purge")
        yield case.make_finding("memory-fragmented", host, "Memory fragmentation is high.", evidence, fix)
    if state["swapped"]:
        evidence = {"in swap": format_size(state["swapped"]), "used_memory": format_size(info["used_memory"])}
        yield case.make_finding(
            "memory-swapped",
            host,
            "Part of the server's memory is swapped out, which slows down commands.",
            evidence,
            "free --human; vmstat 1 5",
        )


def _check_total_maxmemory_fits_ram(case):
    """Report machines on which the instances' total maxmemory exceeds the physical memory."""
    for host, machine in case.iter_machines("redis"):
        limits = _get_maxmemory_by_host(case, host)
        if sum(limits.values()) > machine["memory"]["total"]:
            largest = max(limits, key=limits.__getitem__)
            advice, fix = suggest_maxmemory(case, largest, may_lower=True)
            evidence = {
                "maxmemory": format_redis_size(sum(limits.values())),
                "memory": format_redis_size(machine["memory"]["total"]),
                **advice,
            }
            yield case.make_finding(
                "memory-over-machine", largest, "maxmemory exceeds the machine's memory.", evidence, fix
            )
