"""Check an application's .env file and its connections to Redis. Pure."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.doctor.application import AppState
from ....module_utils.host.endpoint import Endpoint
from ..diagnosis import (
    Details,
    Diagnosis,
    DoctorFinding,
    Part,
    format_port_test_command,
    join_names,
    quote_shell_argument,
    split_endpoint,
)
from .replication import find_primaries


def collect_findings(case: Diagnosis) -> Iterator[DoctorFinding]:
    for host, evidence in case.evidence.items():
        for finding in evidence.proxy:
            playbook = "citus_proxy" if finding.code.startswith("CITUS_") else "redis_proxy"
            yield case.adopt_finding(finding, host, {}, case.format_playbook_command(playbook, limit=host))
    for host, state in case.iter_applications():
        yield from _check_env_file(case, host, state)
        if package := state.missing_package:
            path = case.hosts[host].env_path
            text = f"Without {package}, the doctor cannot check the contents of {path} or its connections."
            yield case.make_finding(
                "ENV_NOT_INSPECTED", host, text, {}, f"apt-get install {quote_shell_argument(package)}"
            )
        if state.kind == "sentinel":
            yield from _check_sentinel_connections(case, host, state)
        yield from _check_redis_connections(case, host, state)
        yield from _check_connection_time(case, host, state)


def _check_env_file(case: Diagnosis, host: str, state: AppState) -> Iterator[DoctorFinding]:
    path, fix = case.hosts[host].env_path, case.format_playbook_command("app_env", limit=host)
    if not state.exists:
        yield case.make_finding("ENV_MISSING", host, f"{path} cannot be read.", {"error": state.error}, fix)
        return
    if state.invalid_lines or state.has_invalid_address:
        evidence = {"lines": join_names(map(str, state.invalid_lines))}
        # The playbook does not change the operator's lines.
        repair = f"editor +{state.invalid_lines[0]} {quote_shell_argument(path)}" if state.invalid_lines else fix
        yield case.make_finding("ENV_UNREADABLE", host, f"{path} has invalid lines or addresses.", evidence, repair)
    if state.missing:
        evidence = {"keys": join_names(state.missing)}
        yield case.make_finding("ENV_INCOMPLETE", host, f"{path} lacks required keys.", evidence, fix)
    if state.differs:
        values = {name: value for name, value in state.shown.items() if name in state.differs}
        evidence = {"keys": join_names(state.differs), **values}
        yield case.make_finding("ENV_DIFFERS", host, f"{path} differs from the inventory.", evidence, fix)
    if int(state.mode, 8) & 0o007:
        text = f"{path} contains passwords and is accessible to all users."
        yield case.make_finding("ENV_OPEN", host, text, {"mode": state.mode}, fix)


def _check_sentinel_connections(case: Diagnosis, host: str, state: AppState) -> Iterator[DoctorFinding]:
    """Report Sentinels that are unreachable, reject the password, lack the monitor or disagree about the primary."""
    sentinels, fix = state.sentinels, case.format_playbook_command("app_env", limit=host)
    refused = [endpoint for endpoint, each in sentinels.items() if each.login == "refused"]
    unreachable = [endpoint for endpoint, each in sentinels.items() if not each.connects]
    primaries = {endpoint: each.primary for endpoint, each in sentinels.items() if each.primary}
    if refused:
        evidence = {"refused by": join_names(refused), "reply": sentinels[refused[0]].reply}
        text = "Sentinel rejects the REDIS_SENTINEL_PASSWORD in the .env file."
        yield case.make_finding("ENV_SENTINEL_PASSWORD_REFUSED", host, text, evidence, fix)
    elif sentinels and not primaries and len(unreachable) < len(sentinels):
        evidence = {"REDIS_SENTINEL_MASTER": state.shown.get("REDIS_SENTINEL_MASTER", "")}
        text = "No Sentinel monitors the REDIS_SENTINEL_MASTER in the .env file."
        yield case.make_finding("ENV_SENTINEL_MASTER", host, text, evidence, fix)
    unexplained = [endpoint for endpoint in unreachable if not _is_known_to_be_down(case, endpoint, Part.SENTINEL)]
    errors = {endpoint: sentinels[endpoint].error for endpoint in unreachable}
    causes = {**errors, **(_blame_firewall(case, unexplained[0], Part.SENTINEL) if unexplained else {})}
    if unreachable and len(unreachable) == len(sentinels):
        text = "The application cannot reach any Sentinel, so it cannot find the primary."
        yield case.make_finding("ENV_NO_SENTINEL", host, text, causes, format_port_test_command(unreachable[0]))
    elif unexplained:
        text = f"The application cannot reach Sentinel at {join_names(unexplained)}."
        yield case.make_finding(
            "ENV_SENTINEL_UNREACHABLE", host, text, causes, format_port_test_command(unexplained[0])
        )
    if len(set(primaries.values())) > 1:
        text = "The Sentinels in the .env file report different primaries."
        yield case.make_finding("ENV_SENTINELS_DISAGREE", host, text, primaries, fix)


def _find_host(case: Diagnosis, endpoint: str, part: Part) -> str:
    address, port = split_endpoint(endpoint)
    return case.find_host(Endpoint(address, int(port)).format_for_comparison(), part) if port.isdecimal() else ""


def _is_known_to_be_down(case: Diagnosis, endpoint: str, part: Part) -> bool:
    """Whether the doctor has found this server down on its own host, and so reports it there already."""
    return case.is_server_responding(_find_host(case, endpoint, part), part) is False


def _blame_firewall(case: Diagnosis, endpoint: str, part: Part) -> Details:
    host = _find_host(case, endpoint, part)
    return {} if case.has_login_or_bind_problem(host, part) else case.blame_firewall(host)


def _check_redis_connections(case: Diagnosis, host: str, state: AppState) -> Iterator[DoctorFinding]:
    fix = case.format_playbook_command("app_env", limit=host)
    if state.kind == "none":
        text = "REDIS_URL in the .env file has no host name."
        yield case.make_finding("ENV_NO_SERVER", host, text, {"REDIS_URL": state.url}, fix)
    for code, name, servers in (
        ("ENV_REDIS_UNREACHABLE", "Redis", state.redis),
        ("ENV_REPLICA_UNREACHABLE", "the replica", state.replicas),
    ):
        for endpoint, each in servers.items():
            if not each.connects and not _is_known_to_be_down(case, endpoint, Part.REDIS):
                text = f"The application cannot reach {name} at {endpoint}."
                evidence = {"error": each.error, **_blame_firewall(case, endpoint, Part.REDIS)}
                yield case.make_finding(code, host, text, evidence, format_port_test_command(endpoint))
    for endpoint, each in state.redis.items():
        if each.connects and each.login == "refused":
            text = f"Redis at {endpoint} rejects the password in REDIS_URL or REDIS_PASSWORD."
            yield case.make_finding("ENV_PASSWORD_REFUSED", host, text, {"reply": each.reply}, fix)
        elif each.connects and each.login == "protected":
            text = f"Redis at {endpoint} is in protected mode and rejects the application."
            reprovision = case.format_playbook_command("redis")
            yield case.make_finding("ENV_REDIS_PROTECTED", host, text, {"reply": each.reply}, reprovision)
        elif each.connects and each.role == "slave":
            yield _describe_writes_to_replica(case, host, endpoint)


def _describe_writes_to_replica(case: Diagnosis, host: str, endpoint: str) -> DoctorFinding:
    deployments = [each for each in case.deployments.values() if endpoint in each.hosts]
    primary = next((name for each in deployments for name in find_primaries(case, each)), "")
    fix = case.format_playbook_command(
        "app_env", *([f"-e {quote_shell_argument(f'app_env_primary={primary}')}"] if primary else [])
    )
    text = f"The .env file directs writes to {endpoint}, which is a replica."
    return case.make_finding("ENV_NOT_PRIMARY", host, text, {"role": "replica", "primary": primary}, fix)


def _check_connection_time(case: Diagnosis, host: str, state: AppState) -> Iterator[DoctorFinding]:
    attempts = {**state.sentinels, **state.redis, **state.replicas}
    if slow := [endpoint for endpoint, each in attempts.items() if each.ms >= case.limits.connect_ms]:
        evidence = {endpoint: f"{attempts[endpoint].ms} ms" for endpoint in slow}
        fix = f"ping -c 5 {quote_shell_argument(split_endpoint(slow[0])[0])}"
        text = "Connecting to Redis from the application host is slow."
        yield case.make_finding("ENV_CONNECT_SLOW", host, text, evidence, fix)
