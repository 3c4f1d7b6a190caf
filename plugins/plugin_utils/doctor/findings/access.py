"""Check the authentication, responsiveness and versions of Redis and Sentinel. Pure."""

from ....module_utils.redis import flavors, modes
from ..context import format_redis_cli, join_names, quote_shell_argument
from .services import NAMES

PASSWORD_VARIABLES = {"redis": "redis_password", "sentinel": "redis_sentinel_password"}


def collect_findings(case):
    for part in PASSWORD_VARIABLES:
        for host, want, state in case.iter_hosts_with_component(part):
            if state["unit"]["active"] == "active":
                yield from _check_server_authentication(case, part, host, want, state)
                yield from _check_pending_restart(case, part, host, want, state)
    for host, want, state in case.iter_hosts_with_component("redis"):
        if state.get("drift"):
            yield case.make_finding(
                "redis-drift",
                host,
                "The running configuration differs from redis.conf.",
                {"directives": join_names(state["drift"])},
                case.format_check_mode_command(host),
            )
        if state["answers"] and state.get("info", {}).get("loading"):
            fix = format_redis_cli(want, "info persistence | grep ^loading")
            yield case.make_finding(
                "redis-loading", host, "The server rejects clients while it loads its data.", {}, fix
            )
    yield from _check_mixed_versions(case)


def _check_server_authentication(case, part, host, want, state):
    name, variable = NAMES[part], PASSWORD_VARIABLES[part]
    login, connects = state["login"], any(each["connects"] for each in state["endpoints"].values())
    fix = case.format_reprovision_command(host)
    if login == "refused":
        is_password_in_file = state["file"].get("password")
        evidence = {
            "reply": state.get("words"),
            want["conf"]: {True: "has the inventory's password", False: "has a different password"}.get(
                is_password_in_file
            ),
        }
        yield case.make_finding(
            f"{part}-password-refused", host, f"{name} rejects the inventory's {variable}.", evidence, fix
        )
    elif login == "not needed":
        yield case.make_finding(
            f"{part}-open", host, f"{name} does not require a password.", {"reply": state.get("words")}, fix
        )
    elif login == "protected":
        yield case.make_finding(
            f"{part}-protected",
            host,
            f"{name} is in protected mode, and accepts only local clients.",
            {"reply": state.get("words")},
            fix,
        )
    elif login == "busy":
        fix = format_redis_cli(want, "function kill" if "FUNCTION KILL" in state.get("words", "") else "script kill")
        yield case.make_finding(
            "redis-busy", host, "A script is blocking the server.", {"reply": state.get("words")}, fix
        )
    elif state.get("unrestricted"):
        text = "The Sentinel's clients can reconfigure it and obtain its password for Redis."
        yield case.make_finding("sentinel-unrestricted", host, text, {}, case.format_playbook_command("redis"))
    elif connects and not state["answers"]:
        yield case.make_finding(
            f"{part}-hangs",
            host,
            f"{name} accepts connections but does not respond.",
            {"error": state["why"]},
            f"journalctl --unit {quote_shell_argument(want['unit'])} --lines 50",
        )
    elif not state["answers"] and state["unit"]["active"] == "active" and not state["endpoints"]:
        return
    if part == "redis" and state.get("config", {}).get("protected-mode") == "no":
        fix = format_redis_cli(want, "config set protected-mode yes")
        yield case.make_finding("redis-protected-off", host, "protected-mode is off.", {}, fix)


def _get_running_version(part, state):
    return flavors.get_server_version(state.get("info", {})) if part == "redis" else str(state.get("version", ""))


def _check_pending_restart(case, part, host, want, state):
    running = _get_running_version(part, state)
    if state["unit"]["replaced"] or (running and state["installed"] and running != state["installed"]):
        # The playbooks save the data before they restart an instance.
        if part != "redis":
            fix = f"systemctl restart {quote_shell_argument(want['unit'])}"
        elif modes.get_mode_by_name(want.get("mode")).linked:
            fix = case.format_playbook_command(
                "redis_restart", f"-e cistern_target={quote_shell_argument(want['deployment'])}"
            )
        else:
            fix = case.format_reprovision_command(host, "-e redis_restart_policy=rolling")
        yield case.make_finding(
            f"{part}-restart-pending",
            host,
            f"{NAMES[part]} needs a restart because an upgrade replaced {state['unit']['replaced'] or 'its binary'}.",
            {"running": running, "installed": state["installed"]},
            fix,
        )


def _check_mixed_versions(case):
    """Report deployments whose Redis instances, or whose Sentinels, do not all run the same version."""
    for name, deployment in case.want["deployments"].items():
        for part, servers in (("redis", deployment["nodes"]), ("sentinel", deployment["sentinels"])):
            versions = {
                each["host"]: _get_running_version(part, case.get_observed_state(each["host"], part) or {})
                for each in servers
            }
            versions = {host: version for host, version in versions.items() if version}
            if len(set(versions.values())) > 1:
                newest = max(versions.values(), key=_parse_version)
                outdated = [host for host, version in versions.items() if version != newest]
                yield case.make_finding(
                    f"{part}-versions-differ",
                    outdated[0],
                    f"{name} runs mixed {NAMES[part]} versions. Outdated hosts: {join_names(outdated)}.",
                    dict(versions),
                    case.format_playbook_command("redis"),
                )


def _parse_version(version):
    return [int(part) for part in version.split(".") if part.isdigit()]
