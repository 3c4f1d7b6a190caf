"""Check a Redis server's persistence: snapshots, AOF, forks and backups. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace

from ....module_utils.host.formatting import format_duration
from ....module_utils.host.quoting import format_extra_variable
from ....module_utils.redis import health
from ....module_utils.redis.instance.health import find_persistence_problems, select_persistence_errors
from ..diagnosis import Cause, Diagnosis, DoctorFinding, Explanations, Problem, quote_shell_argument


def collect_findings(case: Diagnosis) -> Iterator[DoctorFinding]:
    for host, instance, state in case.iter_instances():
        if (microseconds := state.later.get_int("latest_fork_usec", 0)) > case.limits.fork_ms * 1000:
            text = "The last fork blocked the server for a long time."
            evidence = {"latest_fork_usec": format_duration(microseconds / 1e6)}
            yield case.make_finding(
                "FORK_SLOW", host, text, evidence, "cat /sys/kernel/mm/transparent_hugepage/enabled"
            )
        if state.may_write is False and not case.evidence[host].redis_data and _has_persistence(state.config):
            text = f"The server has no write permission for {instance.data_dir}."
            fix = case.format_reprovision_command(host)
            yield case.make_finding("DISK_NOT_WRITABLE", host, text, {"directory": instance.data_dir}, fix)
    for deployment in case.deployments.values():
        hosts = list(deployment.instance_hosts)
        for members in [hosts] if deployment.traits.linked else [[each] for each in hosts]:
            yield from _check_last_backup(case, deployment.name, members)


def _check_last_backup(case: Diagnosis, name: str, hosts: Iterable[str]) -> Iterator[DoctorFinding]:
    """Only the newest backup counts, because a member that skipped it may have an outdated list."""
    states = {host: case.get_evidence(host).redis for host in hosts}
    backups = {host: state.last_backup for host, state in states.items() if state and state.last_backup}
    if not backups:
        return
    host = max(backups, key=lambda each: backups[each].at)
    if drop := backups[host].shrunk:
        text = "The newest backup has far less data than an earlier one, so data may have been lost."
        options = (format_extra_variable(variable, name) for variable in ("cistern_target", "cistern_confirm"))
        evidence = {
            "newest backup": str(drop),
            "to recover the data, see": "docs/recovery/redis-restore.md",
            "if it was deleted on purpose, run": case.format_playbook_command("redis_backup", *options),
        }
        yield case.make_finding("BACKUP_SHRUNK", host, text, evidence, "")


def list_problems(case: Diagnosis) -> Iterator[Problem]:
    """Apply the run's rules for writes to every instance. A run applies them only to a deployment's one primary."""
    for host, instance, state in case.iter_instances():
        if not (info := state.later):
            continue
        rejections = list(health.check_writes(host, info, state.config))
        if not info.is_primary:
            rejections = [each.as_warning() for each in rejections if each.code == "REDIS_OUT_OF_MEMORY"]
        # The status of the AOF outlasts `appendonly no`.
        errors = {
            name: value
            for name, value in select_persistence_errors(info).items()
            if name.startswith("rdb_") or info.is_set("aof_enabled")
        }
        is_blocked = any(each.code == "REDIS_DISK_ERROR" for each in rejections)
        for each in rejections + ([] if is_blocked else find_persistence_problems(errors)):
            yield Problem(replace(each, values={**each.values, "host": host}), host, case.find_deployment(instance))


def _has_persistence(config: Mapping[str, str]) -> bool:
    return not config or bool(config.get("save")) or config.get("appendonly") == "yes"


def _explain_failed_write(case: Diagnosis, problem: Problem) -> Cause | None:
    if not (state := case.get_affected_instance(problem)):
        return None
    instance, info, field = case.get_instance(problem.host), state.later, problem.finding.values.get("field")
    log = f"tail --lines 20 {quote_shell_argument(instance.log_file)}; " if instance.log_file else ""
    inspect = f"{log}df --human-readable {quote_shell_argument(instance.data_dir)}"
    if field == "aof_last_bgrewrite_status":
        return Cause({field: info.get_text(field)}, case.format_cli(problem.host, "bgrewriteaof"))
    if field == "rdb_last_bgsave_status" or (
        not field and health.are_writes_blocked_by_failed_snapshot(info, state.config)
    ):
        evidence = {
            "rdb_last_bgsave_status": info.get_text("rdb_last_bgsave_status", ""),
            "rdb_changes_since_last_save": f"{info.get_int('rdb_changes_since_last_save', 0)} changes",
        }
        return Cause(evidence, f"{inspect}; {case.format_cli(problem.host, 'bgsave')}")
    return Cause({"aof_last_write_status": info.get_text("aof_last_write_status", "")}, inspect)


EXPLANATIONS: Explanations = dict.fromkeys(("REDIS_DISK_ERROR", "REDIS_PERSISTENCE_FAILED"), _explain_failed_write)
