"""Check a Redis server's persistence: snapshots, AOF and forks. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ....module_utils.doctor.redis import RedisState
from ....module_utils.redis import health
from ....module_utils.redis.info import Info
from ...redis.spec import Instance
from ..diagnosis import Cause, Diagnosis, DoctorFinding, Explanations, Problem, format_duration, quote_shell_argument


def collect_findings(case: Diagnosis) -> Iterator[DoctorFinding]:
    for host, instance, state in case.iter_instances():
        if state.later:
            yield from _check_rdb_and_aof_writes(case, instance, state)
        if state.may_write is False and _has_persistence(state.config):
            text = f"The server has no write permission for {instance.data_dir}."
            fix = case.format_reprovision_command(host)
            yield case.make_finding("DISK_NOT_WRITABLE", host, text, {"directory": instance.data_dir}, fix)


def _has_persistence(config: Mapping[str, str]) -> bool:
    return not config or bool(config.get("save")) or config.get("appendonly") == "yes"


def _format_inspection(instance: Instance) -> str:
    log = f"tail --lines 20 {quote_shell_argument(instance.log_file)}; " if instance.log_file else ""
    return f"{log}df --human-readable {quote_shell_argument(instance.data_dir)}"


def _describe_failed_snapshot(case: Diagnosis, instance: Instance, info: Info) -> Cause:
    evidence = {
        "rdb_last_bgsave_status": info.get_text("rdb_last_bgsave_status", ""),
        "rdb_changes_since_last_save": f"{info.get_int('rdb_changes_since_last_save', 0)} changes",
    }
    return Cause(evidence, f"{_format_inspection(instance)}; {case.format_cli(instance.name, 'bgsave')}")


def _describe_aof_error(instance: Instance, info: Info) -> Cause:
    return Cause({"aof_last_write_status": info.get_text("aof_last_write_status", "")}, _format_inspection(instance))


def _explain_disk_error(case: Diagnosis, problem: Problem) -> Cause | None:
    if not (state := case.get_affected_instance(problem)):
        return None
    if health.are_writes_blocked_by_failed_snapshot(state.later, state.config):
        return _describe_failed_snapshot(case, case.get_instance(problem.host), state.later)
    return _describe_aof_error(case.get_instance(problem.host), state.later)


EXPLANATIONS: Explanations = {"REDIS_DISK_ERROR": _explain_disk_error}


def _check_rdb_and_aof_writes(case: Diagnosis, instance: Instance, state: RedisState) -> Iterator[DoctorFinding]:
    """Report the failures that do not block a primary's writes. REDIS_DISK_ERROR covers the others."""
    host, info, failures = instance.name, state.later, {}
    blocks_writes = info.is_primary and health.are_writes_blocked_by_failed_snapshot(info, state.config)
    if info.get_text("rdb_last_bgsave_status", "") != "ok" and not blocks_writes:
        failures["The last snapshot failed."] = _describe_failed_snapshot(case, instance, info)
    if health.are_writes_blocked_by_aof_error(info) and not info.is_primary:
        failures["The server cannot write its AOF."] = _describe_aof_error(instance, info)
    if info.is_set("aof_enabled") and (status := info.get_text("aof_last_bgrewrite_status", "ok")) != "ok":
        cause = Cause({"aof_last_bgrewrite_status": status}, case.format_cli(host, "bgrewriteaof"))
        failures["The last AOF rewrite failed, so the file keeps growing."] = cause
    for text, cause in failures.items():
        yield case.make_finding("REDIS_PERSISTENCE_FAILED", host, text, cause.evidence, cause.fix)
    if (microseconds := info.get_int("latest_fork_usec", 0)) > case.limits.fork_ms * 1000:
        text = "The last fork blocked the server for a long time."
        evidence = {"latest_fork_usec": format_duration(microseconds / 1e6)}
        yield case.make_finding("FORK_SLOW", host, text, evidence, "cat /sys/kernel/mm/transparent_hugepage/enabled")
