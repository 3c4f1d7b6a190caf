"""Report pending updates of the Redis and Citus packages. Pure.

A version that the inventory excludes is not reported, because the playbooks would not accept it.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ....module_utils.doctor.service import ServerState, ServiceState
from ....module_utils.host import versions
from ....module_utils.host.packages import Update
from ...common.hostvars import Machine
from ...redis.packages import matches_pin
from ...redis.spec import Instance, Sentinel
from ..diagnosis import Diagnosis, DoctorFinding, Part, quote_shell_argument


def collect_findings(case: Diagnosis) -> Iterator[DoctorFinding]:
    # The instances and the Sentinel of a machine share its packages.
    machines: dict[Machine, list[tuple[Instance | Sentinel, ServerState]]] = {}
    for _part, server, state in case.iter_servers():
        machines.setdefault(case.hosts[server.name].machine, []).append((server, state))
    for servers in machines.values():
        server, state = servers[0]
        pending = _select_valid_updates(state)
        if pending and all(matches_pin(each.offered, server.version) for each in pending.values()):
            fix = _format_redis_fix(case, [each.name for each, _state in servers], server, pending)
            yield _describe_updates(case, Part.REDIS, server.name, pending, fix)
    for host, node, citus in case.iter_citus_nodes():
        # citus_version does not apply to the PostgreSQL package.
        pending = {
            name: each
            for name, each in _select_valid_updates(citus).items()
            if re.fullmatch(r"postgresql-\d+", name) or matches_pin(each.offered, node.citus_version)
        }
        if pending:
            fix = case.format_playbook_command(
                "citus_upgrade", f"-e {quote_shell_argument(f'cistern_target={node.database}')}"
            )
            yield _describe_updates(case, Part.CITUS, host, pending, fix)


def _select_valid_updates(state: ServiceState) -> dict[str, Update]:
    """Return the updates whose names and versions follow Debian Policy 5.6. Ansible evaluates those in a fix."""
    return {
        name: each
        for name, each in state.updates.items()
        if re.fullmatch(r"[a-z0-9][a-z0-9.+-]*", name) and re.fullmatch(r"[0-9][A-Za-z0-9.+~:-]*", each.offered)
    }


def _describe_updates(case: Diagnosis, part: Part, host: str, pending: Mapping[str, Update], fix: str) -> DoctorFinding:
    evidence = {name: f"{pending[name].version} -> {pending[name].offered}" for name in sorted(pending)}
    if any(each.security for each in pending.values()):
        text = f"A security update for {part.value} is available."
        return case.make_finding(f"{part.name}_SECURITY_UPDATE_AVAILABLE", host, text, evidence, fix)
    text = f"A newer {part.value} package is available."
    return case.make_finding(f"{part.name}_UPGRADE_AVAILABLE", host, text, evidence, fix)


def _format_redis_fix(
    case: Diagnosis, hosts: list[str], first: Instance | Sentinel, pending: Mapping[str, Update]
) -> str:
    """Return the commands that update the machine of `hosts` and restart its servers."""
    inventory, host = case.inventory, quote_shell_argument(first.name)
    package = pending[min(pending)]
    series = versions.parse_series(package.offered)
    if series != versions.parse_series(package.version) and isinstance(first, Instance):
        # Another series can change the RDB format and the directives, so the deployment is upgraded as a whole.
        target = quote_shell_argument(f"cistern_target={first.deployment}")
        version = "" if first.version else f" -e redis_version={versions.to_text(series)}"
        return f"ansible-playbook {inventory} cistern.core.redis_upgrade -e {target}{version}"
    # Plain apt-get would prompt about redis.conf, and restart every server at once without a switchover.
    names = " ".join(f"{name}={pending[name].offered}" for name in sorted(pending))
    install = (
        "env SYSTEMD_OFFLINE=1 NEEDRESTART_SUSPEND=1 DEBIAN_FRONTEND=noninteractive apt-get install --yes "
        f"--allow-change-held-packages -o Dpkg::Options::=--force-confold {names}"
    )
    commands = [f"ansible {inventory} {host} --become -a {quote_shell_argument(install)}"]
    if held := sorted(name for name, each in pending.items() if each.hold):
        # An update removes the hold.
        commands.append(
            f"ansible {inventory} {host} --become -a {quote_shell_argument(' '.join(['apt-mark hold', *held]))}"
        )
    limit = quote_shell_argument(",".join(case.list_linked_hosts(hosts)))
    commands.append(f"ansible-playbook {inventory} cistern.core.redis -e redis_restart_policy=rolling --limit {limit}")
    return " && ".join(commands)
