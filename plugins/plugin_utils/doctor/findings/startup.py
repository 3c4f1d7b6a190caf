"""Findings for a server that `systemctl start` cannot start. Pure."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator

from ....module_utils.doctor.redis import RedisState
from ....module_utils.host.quoting import format_extra_variable
from ....module_utils.redis import aof_checks, incomplete
from ....module_utils.redis.instance.health import select_persistence_errors
from ....module_utils.redis.start_guard.state import BlockedStart
from ...citus.spec import Node
from ...redis.spec import Instance, Sentinel
from ..diagnosis import Diagnosis, DoctorFinding, get_part, quote_shell_argument
from . import replication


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
        if "unit" in each.values or (each.code == "FILE_NEEDED_AT_START" and not is_log):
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


def describe_loss(case: Diagnosis, host: str, loss: incomplete.Loss) -> DoctorFinding:
    """No suggested command confirms the loss. A run protects the files, and names the confirmation."""
    evidence = {"recovery": loss.recovery}
    fix = case.format_reprovision_command(host)
    return case.make_finding("REDIS_DATA_INCOMPLETE", host, f"On {host}, {loss.problem}.", evidence, fix)


def describe_data_problem(case: Diagnosis, host: str, state: RedisState) -> DoctorFinding | None:
    """Only a run changes the data files, because it compares them with the other members' data and keeps them."""
    if not (found := case.evidence[host].redis_data):
        return None
    problem, instance = found.problem, case.get_instance(host)
    fix, recovery = (
        case.format_reprovision_command(host),
        "The run keeps the files, and starts the server with its data.",
    )
    if problem.code == "REDIS_AOF_DAMAGED":
        # While the disk is full, a rewrite would fail.
        if not (state.later and aof_checks.has_settled_aof(state.later)) or select_persistence_errors(state.later):
            return None
        fix, recovery = (
            case.format_cli(host, "bgrewriteaof"),
            "Do not restart the server until the rewrite has finished.",
        )
    elif found.is_blocked:
        # The server may have chosen the path of a file, so no command changes its owner.
        path = quote_shell_argument(str(problem.values.get("mount") or problem.values["path"]))
        fix, recovery = f"mount {path}" if "mount" in problem.values else f"namei --long {path}", f"{problem.remedy}."
    elif found.loss and (problem.code == "REDIS_VOLUME_MISSING" or not _has_running_peer_with_data(case, instance)):
        fix = case.format_reprovision_command(host, format_extra_variable("cistern_confirm", host))
        recovery = f"{found.loss} The run keeps the files. {found.alternative}"
        if found.is_ambiguous:
            fix, recovery = "", f"{found.alternative} Otherwise run `{fix}`. {found.loss}"
    text = f"On {host}, {problem.problem}."
    return case.make_finding(problem.code, host, text, {"recovery": recovery}, fix)


def _has_running_peer_with_data(case: Diagnosis, instance: Instance) -> bool:
    """Whether a run would find the instance's data on another member. It cannot query a stopped node's cluster."""
    deployment = case.find_deployment(instance)
    if not deployment or not deployment.traits.replicated or deployment.traits.has_slots:
        return False
    return any(info.keys for info in replication.collect_info_by_host(case, deployment).values())
