"""Check the authentication, responsiveness and versions of Redis and Sentinel. Pure."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.doctor.redis import RedisState
from ....module_utils.doctor.service import TIMED_OUT, FileLimit, ServerState
from ....module_utils.host import versions
from ....module_utils.host.formatting import format_duration
from ....module_utils.host.quoting import format_extra_variable
from ...redis.deployments import Deployment
from ...redis.spec import Instance, Sentinel
from ..diagnosis import (
    Cause,
    Details,
    Diagnosis,
    DoctorFinding,
    Explanations,
    Part,
    Problem,
    format_cli_script,
    get_part,
    join_names,
    list_members,
    quote_shell_argument,
)
from .replication import find_primaries, find_replica_hosts

PASSWORD_VARIABLES = {Part.REDIS: "redis_password", Part.SENTINEL: "redis_sentinel_password"}
MAX_LISTED_CLIENTS = 5
# The lowest LimitNOFILE of the units.
MIN_OPEN_FILES = 65535
PASSWORD_CHANGED = "The login was changed at runtime. If you know the new one, use it to undo that. Otherwise restart."


def collect_findings(case: Diagnosis) -> Iterator[DoctorFinding]:
    for _part, server, state in case.iter_servers():
        if state.unit.is_active:
            yield from _check_login(case, server, state)
            yield from _check_pending_restart(case, server, state)
    for host, _instance, redis in case.iter_instances():
        yield from _check_instance(case, host, redis)
    for host, _sentinel, sentinel in case.iter_sentinels():
        if sentinel.unrestricted and sentinel.login == "accepted":
            text = "The Sentinel's clients can reconfigure it and obtain its password for Redis."
            yield case.make_finding("SENTINEL_UNRESTRICTED", host, text, {}, case.format_playbook_command("redis"))
    for deployment in case.deployments.values():
        yield from _check_mixed_versions(case, deployment, Part.REDIS)
        yield from _check_mixed_versions(case, deployment, Part.SENTINEL)


def _awaits_rotation(case: Diagnosis, deployment: Deployment, part: Part) -> bool:
    """Whether all running servers of a deployment, and their files, have another password than the inventory."""
    states = [case.get_server(node.host, part) for node in list_members(deployment, part)]
    running = [each for each in states if each and each.unit.is_active]
    return bool(running) and all(each.login == "refused" and not each.file.has_password for each in running)


def _check_login(case: Diagnosis, server: Instance | Sentinel, state: ServerState) -> Iterator[DoctorFinding]:
    host, part, reply = server.name, get_part(server), {"reply": state.reply}
    if state.login == "refused":
        in_file = {True: "has the inventory's password", False: "has a different password", None: ""}
        text = f"{part.value} rejects the inventory's {PASSWORD_VARIABLES[part]}."
        evidence: Details = {**reply, server.conf_path: in_file[state.file.has_password]}
        # A run tries the passwords in the inventory and in the file, and no other.
        cause = Cause({}, case.format_reprovision_command(host))
        if state.file.has_password and not state.responds:
            cause = suggest_restart(case, server, state, PASSWORD_CHANGED)
        elif (deployment := case.find_deployment(server)) and _awaits_rotation(case, deployment, part):
            # A routine run would revoke the password that the applications use.
            fix = case.format_playbook_command("redis_rotate", format_extra_variable("cistern_target", deployment.name))
            cause = Cause({"recovery": "The inventory has a new password. Rotate it before any other operation."}, fix)
        yield case.make_finding(f"{part.name}_PASSWORD_REFUSED", host, text, {**evidence, **cause.evidence}, cause.fix)
    elif state.login == "not needed":
        text = f"{part.value} does not require a password."
        yield case.make_finding(f"{part.name}_AUTH_DISABLED", host, text, reply, case.format_reprovision_command(host))
    elif state.login == "protected":
        text = f"{part.value} is in protected mode, and accepts only local clients."
        yield case.make_finding(f"{part.name}_PROTECTED", host, text, reply, case.format_reprovision_command(host))
    elif state.login == "busy" and isinstance(state, RedisState):
        yield _describe_busy_script(case, host, state)
    elif state.reached_limit and state.process != "T":
        yield _describe_file_limit(case, server, state, state.reached_limit)
    elif isinstance(state, RedisState) and _has_reached_maxclients(state):
        evidence = {
            "reply": state.reply or state.error,
            **_describe_clients(state),
            "recovery": "Redis reserves no connection for administrators. Stop or restart the application on the "
            "machine with the most connections, and then limit its connection pool or raise maxclients.",
        }
        text = "The server rejects new connections, because it has reached maxclients."
        yield case.make_finding("REDIS_MAX_CLIENTS", host, text, evidence, _format_client_count(case.get_port(server)))
    elif not state.responds and (state.process == "T" or any(each.connects for each in state.endpoints.values())):
        yield _describe_unresponsive_server(case, server, state)


def _describe_file_limit(
    case: Diagnosis, server: Instance | Sentinel, state: ServerState, limit: FileLimit
) -> DoctorFinding:
    """The kernel completes the handshake, and the server retries accept() in a loop, as if it ran a long command."""
    part, wanted = get_part(server), max(2 * limit.soft, MIN_OPEN_FILES)
    # Raising the hard limit needs CAP_SYS_RESOURCE.
    limits = f"{min(wanted, limit.hard)}:" if limit.hard >= 2 * limit.soft > 0 else f"{wanted}:{wanted}"
    evidence = {
        "limit": f"{limit.soft} open files",
        **_describe_clients(state),
        "recovery": "The fix raises the limit of the running process, until its next start. Then look for a client "
        f"that leaks connections, and for a drop-in that lowers LimitNOFILE in `systemctl cat {server.unit}`.",
    }
    text = f"{part.value} has no free file descriptor, so it cannot accept connections or open files."
    fix = f"prlimit --pid {state.unit.pid} --nofile={limits}"
    return case.make_finding(f"{part.name}_FILE_LIMIT", server.name, text, evidence, fix)


def _has_reached_maxclients(state: RedisState) -> bool:
    """With TLS, the server closes the connection before the handshake, so no reply arrives."""
    if state.responds:
        # The doctor has taken a connection that another client had just closed.
        limit = int(state.config.get("maxclients") or 0)
        return bool(state.clients) and 0 < 0.99 * limit <= state.later.get_int("connected_clients", 0)
    is_closed = not state.login and state.error != TIMED_OUT
    # A cluster node also counts its bus connections.
    return state.login == "full" or (is_closed and 0 < 0.9 * state.max_clients <= sum(state.clients.values()))


def _describe_clients(state: ServerState) -> Details:
    clients = list(state.clients.items())[:MAX_LISTED_CLIENTS]
    return {"connections by client": [f"{address}: {count}" for address, count in clients]}


def _format_client_count(port: int) -> str:
    peers = "awk '{ sub(/:[0-9]+$/, \"\", $NF); print $NF }'"
    return f"ss -Htn state established 'sport = :{port}' | {peers} | sort | uniq -c | sort -rn | head"


def _describe_unresponsive_server(case: Diagnosis, server: Instance | Sentinel, state: ServerState) -> DoctorFinding:
    host, part = server.name, get_part(server)
    text = f"{part.value} accepts connections but does not respond."
    if state.process == "T":
        text = f"The {part.value} process is stopped by a signal, and does not respond."
        cause = Cause({}, f"kill -CONT {state.unit.pid}")
    elif state.error != TIMED_OUT:
        text = f"{part.value} is running, but rejects the doctor's connection or its queries."
        evidence = {"reply": state.error or state.reply, **_describe_clients(state)}
        return case.make_finding(f"{part.name}_REJECTS", host, text, evidence, case.format_log_command(server))
    elif isinstance(state, RedisState) and state.is_paused:
        text = "CLIENT PAUSE holds back all commands, including CLIENT UNPAUSE."
        cause = suggest_restart(case, server, state, "Wait until the pause expires, or end it with a restart.")
        return case.make_finding("REDIS_PAUSED", host, text, cause.evidence, cause.fix)
    else:
        activity = {"R": "running, as in a long command", "D": "waiting for a disk or for swap"}
        evidence = {
            "process": activity.get(state.process, ""),
            "recovery": "Wait if the process is working. Killing it is the last resort.",
            "if it is killed": _describe_loss(case, host, state) if isinstance(state, RedisState) else "",
        }
        cause = Cause(evidence, f"ps -o pid,stat,pcpu,wchan:20 -p {state.unit.pid}; {case.format_log_command(server)}")
    return case.make_finding(f"{part.name}_HANGS", host, text, {"error": state.error, **cause.evidence}, cause.fix)


def suggest_restart(case: Diagnosis, server: Instance | Sentinel, state: ServerState, reason: str) -> Cause:
    """A server saves its data when it stops, unless it has no persistence. The operator must then decide."""
    restart = f"systemctl restart {quote_shell_argument(server.unit)}"
    if isinstance(state, RedisState) and not state.persistence and not _is_replaced(case, server.name):
        evidence = {"recovery": reason, "the server has no persistence, so this discards its data": restart}
        return Cause(evidence, case.format_log_command(server))
    return Cause({"recovery": reason}, restart)


def _is_replaced(case: Diagnosis, host: str) -> bool:
    """Whether another server is the primary for the data of `host`."""
    deployment = case.find_deployment(case.get_instance(host))
    if deployment and deployment.traits.replicated:
        return any(name != host for name in find_primaries(case, deployment))
    return host in find_replica_hosts(case)


def _describe_loss(case: Diagnosis, host: str, state: RedisState) -> str:
    """Return the consequence of ending a server without saving."""
    machine = case.get_evidence(host).machine
    if _is_replaced(case, host):
        return "the server copies the data from the current primary"
    if state.persistence == "aof":
        return "the server reloads its AOF"
    lost = "all data is lost"
    if state.saved_at and machine:
        lost = (
            f"the writes since the last snapshot, {format_duration(machine.clock.now - state.saved_at)} ago, are lost"
        )
    return f"{lost}, unless a replica has a copy" if case.get_instance(host).mode.linked else lost


def _describe_busy_script(case: Diagnosis, host: str, state: RedisState) -> DoctorFinding:
    """Only the attempt to kill a script shows whether it has written, which makes it UNKILLABLE."""
    kill = "function kill" if "FUNCTION KILL" in state.reply else "script kill"
    restart = f"systemctl restart {quote_shell_argument(case.get_instance(host).unit)}"
    evidence, fix = {"reply": state.reply}, case.format_cli(host, kill)
    if _is_replaced(case, host) or state.persistence == "aof":
        cli = case.format_cli(host, prompts=False)
        fix = format_cli_script(f"if {cli} {kill} | grep UNKILLABLE; then {cli} shutdown nosave; {restart}; fi")
        evidence["if the script has written"] = f"the fix restarts Redis, and {_describe_loss(case, host, state)}"
    else:
        evidence["if the reply is UNKILLABLE, run"] = f"{case.format_cli(host, 'shutdown nosave')}; {restart}"
        evidence["with that command"] = _describe_loss(case, host, state)
    return case.make_finding("REDIS_BUSY", host, "A script is blocking the server.", evidence, fix)


def _explain_failed_probe(case: Diagnosis, problem: Problem) -> Cause | None:
    """No specific check explains the failure, so show the server's state and recent changes."""
    if not (state := case.get_affected_instance(problem)):
        return None
    host, values = problem.host, problem.finding.values
    if state.later.get_text("master_failover_state", "no-failover") != "no-failover":
        recovery = "A FAILOVER command has paused writes until a replica catches up."
        return Cause({"recovery": recovery}, case.format_cli(host, "failover abort"))
    if (values.get("operation"), values.get("error")) == ("write", TIMED_OUT):
        recovery = "Reads work, so CLIENT PAUSE holds back writes. If a switchover is running, wait for it instead."
        return Cause({"recovery": recovery}, case.format_cli(host, "client unpause"))
    evidence = {"settings that differ from redis.conf": join_names(state.drift)}
    return Cause(evidence, case.format_log_command(case.get_instance(host)))


EXPLANATIONS: Explanations = {"REDIS_NOT_SERVING": _explain_failed_probe}


def _check_instance(case: Diagnosis, host: str, state: RedisState) -> Iterator[DoctorFinding]:
    if state.unit.is_active and (state.responds or state.endpoints) and state.config.get("protected-mode") == "no":
        fix = case.format_cli(host, "config set protected-mode yes")
        yield case.make_finding("REDIS_PROTECTED_OFF", host, "protected-mode is off.", {}, fix)
    if state.drift:
        text = "The running configuration differs from redis.conf."
        fix = case.format_playbook_command("site", "--check --diff", limit=host)
        advice = "the fix is a dry run; repeat it without --check to apply the inventory's values"
        yield case.make_finding(
            "REDIS_DRIFT", host, text, {"directives": join_names(state.drift), "recovery": advice}, fix
        )
    if state.responds and (state.login == "loading" or state.info.is_loading):
        fix = case.format_cli(host, "info persistence")
        yield case.make_finding("REDIS_LOADING", host, "The server rejects clients while it loads its data.", {}, fix)


def _check_pending_restart(case: Diagnosis, server: Instance | Sentinel, state: ServerState) -> Iterator[DoctorFinding]:
    if not state.unit.replaced and not (state.version and state.installed and state.version != state.installed):
        return
    # The playbooks save the data before they restart an instance.
    if isinstance(server, Sentinel):
        fix = f"systemctl restart {quote_shell_argument(server.unit)}"
    elif server.mode.linked:
        fix = case.format_playbook_command(
            "redis_restart", f"-e cistern_target={quote_shell_argument(server.deployment)}"
        )
    else:
        fix = case.format_reprovision_command(server.name, "-e redis_restart_policy=rolling")
    part = get_part(server)
    text = f"{part.value} needs a restart because an upgrade replaced {state.unit.replaced or 'its binary'}."
    evidence = {"running": state.version, "installed": state.installed}
    yield case.make_finding(f"{part.name}_RESTART_PENDING", server.name, text, evidence, fix)


def _check_mixed_versions(case: Diagnosis, deployment: Deployment, part: Part) -> Iterator[DoctorFinding]:
    states = {node.host: case.get_server(node.host, part) for node in list_members(deployment, part)}
    running = {host: state.version for host, state in states.items() if state and state.version}
    if len(set(running.values())) > 1:
        newest = max(running.values(), key=versions.parse)
        outdated = [host for host, version in running.items() if version != newest]
        text = f"{deployment.name} runs mixed {part.value} versions. Outdated hosts: {join_names(outdated)}."
        fix = case.format_playbook_command("redis")
        yield case.make_finding(f"{part.name}_VERSIONS_DIFFER", outdated[0], text, running, fix)
