"""Check a Redis server's persistence: snapshots, AOF and forks. Pure."""

from ....module_utils.redis import health
from ..context import format_duration, format_redis_cli, quote_shell_argument


def collect_findings(case):
    for host, want, state in case.iter_hosts_with_component("redis"):
        info = state.get("later", {})
        if info:
            yield from _check_rdb_and_aof_writes(case, host, want, state, info)
        if state["may_write"] is False and _has_persistence(state):
            yield case.make_finding(
                "disk-not-writable",
                host,
                f"The server has no write permission for {want['directory']}.",
                {"directory": want["directory"]},
                case.format_reprovision_command(host),
            )


def _has_persistence(state):
    config = state.get("config")
    return config is None or bool(config.get("save")) or config.get("appendonly") == "yes"


def _check_rdb_and_aof_writes(case, host, want, state, info):
    inspect = f"tail --lines 20 {quote_shell_argument(want['log'])}; " if want["log"] else ""
    inspect += f"df --human-readable {quote_shell_argument(want['directory'])}"
    if info.get("rdb_last_bgsave_status") != "ok":
        blocks_writes = health.are_writes_blocked_by_failed_snapshot(info, state.get("config", {}))
        evidence = {
            "rdb_last_bgsave_status": info.get("rdb_last_bgsave_status"),
            "rdb_changes_since_last_save": f"{info.get('rdb_changes_since_last_save')} changes",
            "writes": "rejected until a snapshot succeeds (MISCONF)" if blocks_writes else "",
        }
        fix = f"{inspect}; {format_redis_cli(want, 'bgsave')}"
        yield case.make_finding(
            "save-failed", host, "The last snapshot failed.", evidence, fix, "" if blocks_writes else "warning"
        )
    if health.are_writes_blocked_by_aof_error(info):
        evidence = {"aof_last_write_status": info["aof_last_write_status"]}
        yield case.make_finding(
            "aof-failed", host, "The server cannot write its AOF, and rejects writes.", evidence, inspect
        )
    if info.get("aof_enabled") and info.get("aof_last_bgrewrite_status", "ok") != "ok":
        fix = format_redis_cli(want, "bgrewriteaof")
        yield case.make_finding(
            "aof-rewrite-failed",
            host,
            "The last AOF rewrite failed, so the file keeps growing.",
            {"aof_last_bgrewrite_status": info["aof_last_bgrewrite_status"]},
            fix,
        )
    if info.get("latest_fork_usec", 0) > case.limits["fork_ms"] * 1000:
        yield case.make_finding(
            "fork-slow",
            host,
            "The last fork blocked the server for a long time.",
            {"latest_fork_usec": format_duration(info["latest_fork_usec"] / 1e6)},
            "cat /sys/kernel/mm/transparent_hugepage/enabled",
        )
