"""Findings for a server that `systemctl start` cannot start. Pure."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator

from ....module_utils.doctor.startup import Corruption
from ....module_utils.redis import data_files
from ....module_utils.redis.start_guard.state import BlockedStart
from ...citus.spec import Node
from ...redis.spec import Instance, Sentinel
from ..diagnosis import Diagnosis, DoctorFinding, get_part, quote_shell_argument
from . import members, replication


def check_next_start(case: Diagnosis, host: str, server: Instance | Sentinel | Node) -> Iterator[DoctorFinding]:
    """No suggested command changes an owner, because the server may have chosen the path."""
    repair = case.format_reprovision_command(host, part=get_part(server))
    for each in case.evidence[host].start_obstacles.get(server.unit, []):
        path, evidence = str(each.values.get("path", "")), {"reason": each.problem}
        is_log = bool(path) and path in (server.log_file, posixpath.dirname(server.log_file))
        fix = {
            "FILE_NEEDED_AT_START": repair if is_log else "",
            "TLS_KEY_PAIR_UNUSABLE": repair,
            "UNIT_MASKED": f"systemctl unmask {quote_shell_argument(server.unit)}",
            "UNIT_PATH_MISSING": f"systemctl cat {quote_shell_argument(server.unit)}",
        }.get(each.code) or f"namei --long {quote_shell_argument(path)}"
        if "unit" in each.values:
            evidence["recovery"] = f"{each.remedy}."
        if is_log:
            text = f"{server.unit} cannot write its log, so its next start would fail."
            yield case.make_finding("LOG_NOT_WRITABLE", host, text, evidence, fix)
        else:
            text = f"The next start of {server.unit} would fail."
            yield case.make_finding("UNIT_CANNOT_START", host, text, evidence, fix)


def describe_blocked_start(case: Diagnosis, host: str, blocked: BlockedStart) -> DoctorFinding:
    """No suggested command overrides the start guard, because that can overwrite the newest copy of the data."""
    fix = case.format_reprovision_command(host, "--check")
    recovery = "The command shows which data is at risk, and how to keep it or confirm its loss."
    if peers := [peer for name in blocked.waits_for if name in case.hosts and (peer := case.hosts[name].redis)]:
        start = quote_shell_argument(f"systemctl start {quote_shell_argument(peers[0].unit)}")
        peer_name = quote_shell_argument(peers[0].name)
        fix = f"ansible {case.inventory} {peer_name} --become -m ansible.builtin.command -a {start}"
        recovery = f"Start {peers[0].name}. systemd then retries the blocked start automatically."
    text = "The start guard has blocked the server's start, to protect newer data."
    return case.make_finding("REDIS_START_BLOCKED", host, text, {"reason": blocked.message, "recovery": recovery}, fix)


def describe_corrupt_data_file(case: Diagnosis, instance: Instance, corruption: Corruption) -> DoctorFinding:
    """Any suggested command that changes the data files preserves the original files first."""
    unit, entries = quote_shell_argument(instance.unit), " ".join(map(quote_shell_argument, corruption.entries))
    template = quote_shell_argument(f"{instance.data_dir}/{data_files.COPY_PREFIX}corrupt-XXXXXX")
    # As root, the commands would follow links that the server has planted.
    as_server = f"runuser -u {instance.flavor.name} --"
    prepare, start = f"systemctl stop {unit} && kept=$({as_server} mktemp -d {template})", f"systemctl start {unit}"
    program, file = (
        f"{as_server} {instance.flavor.name}-check-{corruption.format}",
        quote_shell_argument(corruption.file),
    )
    is_redundant = instance.name in replication.find_replica_hosts(case)
    if instance.mode.linked and not is_redundant and not corruption.has_guard:
        fix = f"{program} {file}"
        recovery = "Without the start guard, this server could overwrite its replicas. Promote a replica first."
    elif _has_running_peer_with_data(case, instance, is_redundant):
        fix = f'{prepare} && {as_server} mv {entries} "$kept" && {start}'
        recovery = "The command moves the files aside. The server then copies the data from a running member."
    elif corruption.format == "aof":
        fix = f'{prepare} && {as_server} cp -a {entries} "$kept" && {program} --fix {file} && {start}'
        recovery = (
            "The command keeps a copy and, after a prompt, truncates the AOF. All writes after the damaged position "
            "are lost. If a stopped member has the data, start it instead and rerun the doctor."
        )
    else:
        fix = f"{program} {file}"
        recovery = (
            "An RDB file cannot be repaired. Start a member that has the data and rerun the doctor, or move the "
            "files aside, start the server and restore a backup (docs/recovery/redis-restore.md)."
        )
    evidence = {"error": corruption.error, "recovery": recovery}
    return case.make_finding(
        "REDIS_DATA_CORRUPT", instance.name, f"Redis cannot load {corruption.file}.", evidence, fix
    )


def _has_running_peer_with_data(case: Diagnosis, instance: Instance, is_redundant: bool) -> bool:
    """Whether another running server in the deployment holds a copy of the instance's data."""
    deployment = case.find_deployment(instance)
    if not deployment or not deployment.traits.linked:
        return False
    if deployment.traits.has_slots:
        # A primary with a running replica becomes redundant at the automatic failover.
        cluster = members.merge_cluster_views(case, deployment)
        return is_redundant and not (cluster and cluster.has_uncovered_slots())
    return any(info.keys for info in replication.collect_info_by_host(case, deployment).values())
