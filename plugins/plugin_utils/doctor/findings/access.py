"""Check the authentication, responsiveness and versions of Redis and Sentinel. Pure."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.doctor.redis import RedisState
from ....module_utils.doctor.service import ServerState
from ....module_utils.host import versions
from ...redis.deployments import Deployment
from ...redis.spec import Instance, Sentinel
from ..diagnosis import Diagnosis, DoctorFinding, Part, get_part, join_names, list_members, quote_shell_argument

PASSWORD_VARIABLES = {Part.REDIS: "redis_password", Part.SENTINEL: "redis_sentinel_password"}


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


def _check_login(case: Diagnosis, server: Instance | Sentinel, state: ServerState) -> Iterator[DoctorFinding]:
    host, part, reply = server.name, get_part(server), {"reply": state.reply}
    if state.login == "refused":
        in_file = {True: "has the inventory's password", False: "has a different password", None: ""}
        text = f"{part.value} rejects the inventory's {PASSWORD_VARIABLES[part]}."
        evidence = {**reply, server.conf_path: in_file[state.file.has_password]}
        yield case.make_finding(
            f"{part.name}_PASSWORD_REFUSED", host, text, evidence, case.format_reprovision_command(host)
        )
    elif state.login == "not needed":
        text = f"{part.value} does not require a password."
        yield case.make_finding(f"{part.name}_AUTH_DISABLED", host, text, reply, case.format_reprovision_command(host))
    elif state.login == "protected":
        text = f"{part.value} is in protected mode, and accepts only local clients."
        yield case.make_finding(f"{part.name}_PROTECTED", host, text, reply, case.format_reprovision_command(host))
    elif state.login == "busy":
        fix = case.format_cli(host, "function kill" if "FUNCTION KILL" in state.reply else "script kill", part=part)
        yield case.make_finding("REDIS_BUSY", host, "A script is blocking the server.", reply, fix)
    elif not state.responds and any(each.connects for each in state.endpoints.values()):
        text = f"{part.value} accepts connections but does not respond."
        fix = f"journalctl --unit {quote_shell_argument(server.unit)} --lines 50"
        yield case.make_finding(f"{part.name}_HANGS", host, text, {"error": state.error}, fix)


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
