"""Check the systemd units, sockets and configuration files of Redis, Sentinel and PostgreSQL. Pure."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.doctor.citus import CitusState
from ....module_utils.doctor.redis import RedisState
from ....module_utils.doctor.service import ServerState, ServiceState
from ....module_utils.host import logrotate
from ....module_utils.host.formatting import format_count
from ...citus.spec import Node
from ...redis.spec import Instance, Sentinel
from ..diagnosis import (
    Cause,
    Details,
    Diagnosis,
    DoctorFinding,
    Part,
    get_part,
    join_names,
    list_connect_addresses,
    quote_shell_argument,
)
from . import access, startup

Server = Instance | Sentinel | Node
# The options in the logrotate rule of postgresql-common. A run does not restore that rule.
POSTGRESQL_ROTATION = ("weekly", "rotate 10", "copytruncate", "delaycompress", "compress", "missingok", "su root root")
# {code: summary} for a redis.conf that no temporary server has parsed.
UNCHECKED = {
    "REDIS_MODULE_UNDECLARED": "{} loads a module that is not in the inventory.",
    "HOST_SANDBOX_FAILED": "{} cannot be checked.",
}


def collect_findings(case: Diagnosis) -> Iterator[DoctorFinding]:
    for _part, server, state in case.iter_servers():
        yield from _check_service(case, server.name, server, state)
        yield from _check_config_file(case, server, state)
    for host, node, citus in case.iter_citus_nodes():
        yield from _check_service(case, host, node, citus)


def _check_service(case: Diagnosis, host: str, server: Server, state: ServiceState) -> Iterator[DoctorFinding]:
    part, unit = get_part(server), state.unit
    if isinstance(state, RedisState) and state.loss:
        yield startup.describe_loss(case, host, state.loss)
        if not unit.is_active:  # A run has stopped and disabled it.
            return
    if unit.load == "not-found":
        name = "Patroni" if isinstance(server, Node) and server.has_ha else part.value
        fix = case.format_reprovision_command(host, part=part)
        yield case.make_finding(f"{part.name}_MISSING", host, f"{name} is not installed.", {"unit": server.unit}, fix)
    elif isinstance(state, RedisState) and (problem := startup.describe_data_problem(case, host, state)):
        yield problem
    elif isinstance(state, RedisState) and state.blocked:
        yield startup.describe_blocked_start(case, host, state.blocked)
    else:
        yield from _check_unit_state(case, host, server, state)
    # Indirect and generated units are started by another unit.
    if unit.load == "loaded" and unit.enabled == "disabled":
        evidence = {"unit": server.unit, "at boot": unit.enabled}
        fix = f"systemctl enable {quote_shell_argument(server.unit)}"
        if _is_patroni_disabled(server, state):
            fix = case.format_reprovision_command(host, part=part)
        yield case.make_finding(
            f"{part.name}_NOT_ENABLED", host, f"{server.unit} does not start at boot.", evidence, fix
        )
    if unit.is_active and not _has_failed(state):
        yield from _check_listening_sockets(case, host, server, state)
    if unit.load != "not-found":
        yield from startup.check_next_start(case, host, server)
        yield from _check_log_rotation(case, host, server)


def _has_failed(state: ServiceState) -> bool:
    unit = state.unit
    # A run stops a unit whose start has failed, and systemd keeps the result.
    is_given_up = unit.active == "inactive" and unit.result not in ("", "success")
    # In a restart loop, Patroni's unit is mostly active, because systemd does not wait until Patroni is ready.
    is_down = isinstance(state, CitusState) and state.member and state.member.api_error and not state.sockets
    is_looping = bool(unit.is_active and unit.restarts and is_down)
    return unit.active == "failed" or unit.sub == "auto-restart" or is_given_up or is_looping


def _is_patroni_disabled(server: Server, state: ServiceState) -> bool:
    """A restore disables Patroni. Starting it by hand could promote a standby that has the replaced data."""
    return isinstance(server, Node) and server.has_ha and state.unit.enabled == "disabled"


def _check_log_rotation(case: Diagnosis, host: str, server: Server) -> Iterator[DoctorFinding]:
    machine = case.evidence[host].machine
    if reason := machine and machine.unrotated.get(server.log_file):
        text, fix = f"{server.log_file} is not rotated.", case.format_reprovision_command(host, part=get_part(server))
        if isinstance(server, Node) and reason == logrotate.NO_RULE:
            lines = " ".join(map(quote_shell_argument, (f'"{server.log_file}" {{', *POSTGRESQL_ROTATION, "}")))
            fix = f"printf '%s\\n' {lines} >> {logrotate.DIRECTORY}/postgresql-common"
        yield case.make_finding("LOG_NOT_ROTATED", host, text, {"reason": reason}, fix)


def _check_unit_state(case: Diagnosis, host: str, server: Server, state: ServiceState) -> Iterator[DoctorFinding]:
    part, unit, quoted = get_part(server), state.unit, quote_shell_argument(server.unit)
    evidence: Details = {
        "unit": server.unit,
        "state": f"{unit.active} ({unit.sub})",
        "result": "" if unit.result == "success" else unit.result,
        # The start guard explains its wait in the journal.
        "log": unit.journal if unit.sub == "start-pre" else unit.log or unit.journal,
    }
    start = f"systemctl start {quoted}"
    is_empty = isinstance(state, CitusState) and not state.data.is_initialized
    if _is_patroni_disabled(server, state):
        start = case.format_reprovision_command(host, part=part)
    elif is_empty:
        start = case.format_reprovision_command(host, "--check", part=part)
    if _has_failed(state):
        # A start can fail before the server opens its log. pg_ctlcluster also copies that log to the journal.
        evidence = {**evidence, "log": unit.log, "journal": [line for line in unit.journal if line not in unit.log]}
        # Unlike `systemctl start`, a run repairs the files that Cistern writes.
        fix = start if is_empty else case.format_reprovision_command(host, part=part)
        if part is Part.CITUS and fix != start:
            evidence = {**evidence, "recovery": f"If the run cannot reach a node, correct the cause and run: {start}"}
        yield case.make_finding(f"{part.name}_FAILED", host, f"{server.unit} has failed.", evidence, fix)
    elif unit.sub == "start-pre" and part is Part.REDIS:
        named = "this host" if case.get_instance(host).mode.has_slots else "the missing members"
        recovery = (
            "The start guard is waiting for the members that its log names. Start them. To give up their data instead, "
            f"run cistern.core.redis with cistern_confirm set to {named}."
        )
        fix = f"journalctl --unit {quoted} --lines 20"
        yield case.make_finding(
            "REDIS_STOPPED", host, f"{server.unit} is starting.", {**evidence, "recovery": recovery}, fix
        )
    elif unit.active not in ("active", "reloading"):
        text = {"activating": "is starting", "deactivating": "is stopping"}.get(unit.active, "is stopped")
        yield case.make_finding(f"{part.name}_STOPPED", host, f"{server.unit} {text}.", evidence, start)
    elif unit.restarts:
        evidence = {"restarts": format_count(unit.restarts, "time"), "log": unit.log or unit.journal}
        fix = f"journalctl --unit {quoted} --lines 100; systemctl reset-failed {quoted}"
        yield case.make_finding(
            f"{part.name}_RESTARTED", host, f"systemd restarted {server.unit} after a failure.", evidence, fix
        )


def _check_listening_sockets(
    case: Diagnosis, host: str, server: Server, state: ServiceState
) -> Iterator[DoctorFinding]:
    """Report a port that another program uses, or inventory addresses that the server does not listen on."""
    part, port = get_part(server), case.get_port(server)
    at_port = [each for each in state.sockets if each.port == port]
    own = [each for each in at_port if each.pid in (0, state.unit.pid) or part is Part.CITUS]
    if at_port and not own:
        evidence = {"program": f"{at_port[0].program} (process {at_port[0].pid})"}
        fix = f"ss --listening --tcp --numeric --processes 'sport = :{port}'"
        yield case.make_finding(
            f"{part.name}_PORT_TAKEN", host, f"Another program is using port {port}.", evidence, fix
        )
        return
    # Sockets count too, because a server that hangs is still listening.
    bound, reachable = (
        {each.address for each in own},
        {endpoint for endpoint, each in state.endpoints.items() if each.connects},
    )
    missing = [
        address
        for address in list_connect_addresses(server.bind)
        if not bound & {"*", "0.0.0.0", "::", address} and f"{address} {port}" not in reachable
    ]
    if missing:
        listeners = dict.fromkeys(f"{each.address} port {each.port}" for each in state.sockets)
        text = f"{part.value} is running but is not listening on {join_names(missing)} port {port}."
        cause = Cause({}, case.format_reprovision_command(host, part=part))
        # A run looks for the server only where the inventory or redis.conf has it.
        if isinstance(state, RedisState) and state.has_current_endpoints and not state.responds:
            reason = "The address or port was changed at runtime. A restart restores it."
            cause = access.suggest_restart(case, case.get_instance(host), state, reason)
        details: Details = {"listens on": join_names(listeners) or "nothing", **cause.evidence}
        yield case.make_finding(f"{part.name}_NOT_LISTENING", host, text, details, cause.fix)


def _check_config_file(case: Diagnosis, server: Instance | Sentinel, state: ServerState) -> Iterator[DoctorFinding]:
    part, file, path = get_part(server), state.file, server.conf_path

    def report(code: str, text: str, evidence: Details) -> DoctorFinding:
        return case.make_finding(
            f"{part.name}_{code}", server.name, text, evidence, case.format_reprovision_command(server.name)
        )

    if not file.exists and state.unit.load != "not-found":
        yield report("CONF_BROKEN", f"{path} cannot be read.", {"error": file.error})
    if file.problem:
        text = UNCHECKED.get(file.problem.code, f"{part.value} cannot start with {{}}.").format(path)
        yield report("CONF_BROKEN", text, {"error": str(file.problem)})
    if file.exists and int(file.mode, 8) & 0o007:
        yield report("CONF_OPEN", f"{path} contains passwords and is accessible to all users.", {"mode": file.mode})
