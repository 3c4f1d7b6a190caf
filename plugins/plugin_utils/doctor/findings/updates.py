"""Report pending updates of the Redis and Citus packages. Pure.

The evidence `updates` is the result of facts.query_package_updates(). A version that the inventory excludes is not
reported, because the playbooks would not accept it.
"""

import re
from collections.abc import Iterator

from ...redis.packages import matches_pin
from ..context import Diagnosis, Finding, quote_shell_argument
from .services import NAMES


def collect_findings(case: Diagnosis) -> Iterator[Finding]:
    # The instances and the Sentinel of a machine share its packages.
    machines: dict = {}
    for part in ("redis", "sentinel"):
        for host, want, state in case.iter_hosts_with_component(part):
            machines.setdefault(case.want["hosts"][host]["machine"], []).append((host, want, state))
    for servers in machines.values():
        host, want, state = servers[0]
        pending = _select_valid_updates(state)
        if pending and all(matches_pin(each["offered"], want.get("pin", "")) for each in pending.values()):
            fix = _format_redis_fix(case, [name for name, _want, _state in servers], want, pending)
            yield _make_finding(case, "redis", host, pending, fix)
    for host, want, state in case.iter_hosts_with_component("citus"):
        # citus_version does not apply to the PostgreSQL package.
        pending = {
            name: each
            for name, each in _select_valid_updates(state).items()
            if re.fullmatch(r"postgresql-\d+", name) or matches_pin(each["offered"], want.get("pin", ""))
        }
        if pending:
            target = quote_shell_argument(f"cistern_target={case.want['cluster'].get('database') or 'citus'}")
            fix = case.format_playbook_command("citus_upgrade", f"-e {target}")
            yield _make_finding(case, "citus", host, pending, fix)


def _select_valid_updates(state: dict) -> dict:
    """Return the updates whose names and versions follow Debian Policy 5.6. Ansible evaluates those in a fix."""
    return {
        name: each
        for name, each in state.get("updates", {}).items()
        if re.fullmatch(r"[a-z0-9][a-z0-9.+-]*", name) and re.fullmatch(r"[0-9][A-Za-z0-9.+~:-]*", each["offered"])
    }


def _make_finding(case: Diagnosis, part: str, host: str, pending: dict, fix: str) -> Finding:
    evidence = {name: f"{each['version']} -> {each['offered']}" for name, each in sorted(pending.items())}
    if any(each["security"] for each in pending.values()):
        name, message = "security-update-available", f"A security update for {NAMES[part]} is available."
    else:
        name, message = "upgrade-available", f"A newer {NAMES[part]} package is available."
    return case.make_finding(f"{part}-{name}", host, message, evidence, fix)


def _format_redis_fix(case: Diagnosis, hosts: list[str], want: dict, pending: dict) -> str:
    """Return the commands that update the machine of `hosts` and restart its servers. `want` is its first server."""
    inventory, host = case.want["inventory"], quote_shell_argument(hosts[0])
    package = pending[min(pending)]
    series = _parse_series(package["offered"])
    if series != _parse_series(package["version"]) and "deployment" in want:
        # Another series can change the RDB format and the directives, so the deployment is upgraded as a whole.
        target = quote_shell_argument(f"cistern_target={want['deployment']}")
        version = "" if want.get("pin") else f" -e redis_version={series}"
        return f"ansible-playbook {inventory} cistern.core.redis_upgrade -e {target}{version}"
    # Plain apt-get would prompt about redis.conf, and restart every server at once without a switchover.
    versions = ",".join(f"{name}={each['offered']}" for name, each in sorted(pending.items()))
    options = f"name={versions} policy_rc_d=101 allow_change_held_packages=true"
    commands = [f"ansible {inventory} {host} --become -m ansible.builtin.apt -a {quote_shell_argument(options)}"]
    if held := sorted(name for name, each in pending.items() if each["hold"]):
        # An update removes the hold.
        commands.append(
            f"ansible {inventory} {host} --become -a {quote_shell_argument(' '.join(['apt-mark hold', *held]))}"
        )
    limit = quote_shell_argument(",".join(case.list_linked_hosts(hosts)))
    commands.append(f"ansible-playbook {inventory} cistern.core.redis -e redis_restart_policy=rolling --limit {limit}")
    return " && ".join(commands)


def _parse_series(version: str) -> str:
    """Return "7.0" for the package version 5:7.0.15-1."""
    return ".".join(re.findall(r"\d+", version.split(":", 1)[-1])[:2])
