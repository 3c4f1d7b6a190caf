"""What is wrong with what a server keeps on disk: snapshots, AOF, forks. Pure."""

from ansible_collections.cistern.core.plugins.module_utils.redis import writes
from ansible_collections.cistern.core.plugins.plugin_utils.doctor.context import cli, seconds_text, word


def judge(case):
    """Yield findings."""
    for host, want, state in case.having("redis"):
        info = state.get("later", {})
        if info:
            yield from _saves(case, host, want, state, info)
        if state["may_write"] is False and _keeps(state):
            yield case.found(
                "disk-not-writable",
                host,
                f"The server has no write permission for {want['folder']}.",
                {"folder": want["folder"]},
                case.converge(host),
            )


def _keeps(state):
    config = state.get("config")
    return config is None or bool(config.get("save")) or config.get("appendonly") == "yes"


def _saves(case, host, want, state, info):
    inspect = f"tail --lines 20 {word(want['log'])}; " if want["log"] else ""
    inspect += f"df --human-readable {word(want['folder'])}"
    if info.get("rdb_last_bgsave_status") != "ok":
        stops = writes.is_blocked_by_snapshot(info, state.get("config", {}))
        evidence = {
            "rdb_last_bgsave_status": info.get("rdb_last_bgsave_status"),
            "rdb_changes_since_last_save": f"{info.get('rdb_changes_since_last_save')} changes",
            "writes": "rejected until a snapshot succeeds (MISCONF)" if stops else "",
        }
        fix = f"{inspect}; {cli(want, 'bgsave')}"
        yield case.found("save-failed", host, "The last snapshot failed.", evidence, fix, "" if stops else "warning")
    if writes.is_blocked_by_aof(info):
        evidence = {"aof_last_write_status": info["aof_last_write_status"]}
        yield case.found("aof-failed", host, "The server cannot write its AOF, and rejects writes.", evidence, inspect)
    if info.get("aof_enabled") and info.get("aof_last_bgrewrite_status", "ok") != "ok":
        fix = cli(want, "bgrewriteaof")
        yield case.found(
            "aof-rewrite-failed",
            host,
            "The last rewrite of the AOF failed, so it grows.",
            {"aof_last_bgrewrite_status": info["aof_last_bgrewrite_status"]},
            fix,
        )
    if info.get("latest_fork_usec", 0) > case.limits["fork_ms"] * 1000:
        yield case.found(
            "fork-slow",
            host,
            "The last fork held the server up for long.",
            {"latest_fork_usec": seconds_text(info["latest_fork_usec"] / 1e6)},
            "cat /sys/kernel/mm/transparent_hugepage/enabled",
        )
