"""Check the systemd units, sockets and configuration files of Redis, Sentinel and PostgreSQL. Pure."""

from ....module_utils.host.formatting import format_count
from ..context import join_names, quote_shell_argument
from . import startup

# {code: summary} for a redis.conf that no temporary server has parsed.
UNCHECKED = {
    "[REDIS_MODULE_UNDECLARED]": "{} loads a module that is not in the inventory.",
    "[HOST_SANDBOX_FAILED]": "{} cannot be checked.",
}
NAMES = {"redis": "Redis", "sentinel": "Sentinel", "citus": "PostgreSQL"}


def collect_findings(case):
    for part in NAMES:
        for host, want, state in case.iter_hosts_with_component(part):
            yield from _check_systemd_unit(case, part, host, want, state)
            if state["unit"]["active"] == "active":
                yield from _check_listening_sockets(case, part, host, want, state)
            if "file" in state:
                yield from _check_config_file(case, part, host, want, state)


def _check_systemd_unit(case, part, host, want, state):
    unit = state["unit"]
    log = unit.get("log") or unit.get("journal")
    evidence = {
        "unit": want["unit"],
        "state": f"{unit['active']} ({unit.get('sub', '')})",
        "result": unit.get("result") if unit.get("result") != "success" else "",
        "log": log,
    }
    fix = case.format_reprovision_command(host, part=part)
    start = f"systemctl start {quote_shell_argument(want['unit'])}"
    if part == "citus" and not state["data"]["is_initialized"]:
        start = case.format_reprovision_command(host, "--check", part=part)
    running = unit["active"] in ("active", "reloading")
    name = "Patroni" if want.get("patroni") else NAMES[part]
    if unit["load"] == "not-found":
        yield case.make_finding(f"{part}-missing", host, f"{name} is not installed.", {"unit": want["unit"]}, fix)
    elif state.get("blocked"):
        yield startup.describe_failed_pre_start_check(case, host, state["blocked"])
    elif state.get("corruption"):
        yield startup.describe_corrupt_data_file(case, host, want, state["corruption"])
    elif unit["active"] == "failed" or unit.get("sub") == "auto-restart":
        message = f"{want['unit']} has failed."
        yield case.make_finding(f"{part}-failed", host, message, evidence, start if part == "citus" else fix)
    elif not running:
        state_text = {"activating": "is starting", "deactivating": "is stopping"}.get(unit["active"], "is stopped")
        yield case.make_finding(f"{part}-stopped", host, f"{want['unit']} {state_text}.", evidence, start)
    elif unit.get("restarts"):
        evidence = {"restarts": format_count(unit["restarts"], "time"), "log": log}
        quoted = quote_shell_argument(want["unit"])
        fix = f"journalctl --unit {quoted} --lines 100; systemctl reset-failed {quoted}"
        yield case.make_finding(
            f"{part}-restarted", host, f"systemd restarted {want['unit']} after a failure.", evidence, fix
        )
    # Indirect and generated units are started by another unit.
    if unit["load"] == "loaded" and unit["enabled"] == "disabled":
        evidence = {"unit": want["unit"], "at boot": unit["enabled"]}
        yield case.make_finding(
            f"{part}-not-enabled",
            host,
            f"{want['unit']} does not start at boot.",
            evidence,
            f"systemctl enable {quote_shell_argument(want['unit'])}",
        )


def _check_listening_sockets(case, part, host, want, state):
    """Report a port that another program uses, or inventory addresses that the server does not listen on."""
    at_port = [each for each in state["sockets"] if each["port"] == want["port"]]
    own = [each for each in at_port if each["pid"] in (0, state["unit"]["pid"]) or part == "citus"]
    foreign = [each for each in at_port if each not in own]
    if foreign and not own:
        process = foreign[0]
        yield case.make_finding(
            f"{part}-port-taken",
            host,
            f"Another program is using port {want['port']}.",
            {"program": f"{process['program']} (process {process['pid']})"},
            f"ss --listening --tcp --numeric --processes 'sport = :{want['port']}'",
        )
        return
    bound = {each["address"] for each in own}
    # Sockets count too, because a server that hangs is still listening.
    missing = [
        address
        for address in want["addresses"]
        if not bound & {"*", "0.0.0.0", "::", address} and not _is_reachable(state, address, want["port"])
    ]
    if missing:
        listeners = [f"{each['address']} port {each['port']}" for each in state["sockets"]]
        yield case.make_finding(
            f"{part}-not-listening",
            host,
            f"{NAMES[part]} is running but is not listening on {join_names(missing)} port {want['port']}.",
            {"listens on": join_names(dict.fromkeys(listeners)) or "nothing"},
            case.format_reprovision_command(host, part=part),
        )


def _is_reachable(state, address, port):
    return state["endpoints"].get(f"{address} {port}", {}).get("connects")


def _check_config_file(case, part, host, want, state):
    file = state["file"]
    fix = case.format_reprovision_command(host, part=part)
    if not file["exists"] and state["unit"]["load"] != "not-found":
        yield case.make_finding(
            f"{part}-conf-broken", host, f"{want['conf']} cannot be read.", {"error": file.get("why")}, fix
        )
    if file.get("problem"):
        yield case.make_finding(
            f"{part}-conf-broken",
            host,
            next(
                (text.format(want["conf"]) for code, text in UNCHECKED.items() if file["problem"].startswith(code)),
                f"{NAMES[part]} cannot start with {want['conf']}.",
            ),
            {"error": file["problem"]},
            fix,
        )
    if file["exists"] and int(file["mode"], 8) & 0o007:
        yield case.make_finding(
            f"{part}-conf-open",
            host,
            f"{want['conf']} contains passwords and is accessible to all users.",
            {"mode": file["mode"]},
            fix,
        )
