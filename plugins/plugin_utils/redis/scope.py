"""The servers that an operation with a target may inspect and change."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import dataclass

from ...module_utils.host.findings import Finding
from ..common.affected_hosts import select_affected_hosts
from . import packages
from .spec import DeploymentSpec, Spec
from .tls import Observed

# The operations whose cistern_target may list several names, separated by commas.
MULTIPLE_TARGETS = ("redis_remove", "redis_rotate", "redis_rotate_scope", "redis_upgrade")


@dataclass(frozen=True)
class Scope:
    deployments: list[str]
    # The hosts of their instances, and of the Sentinels that monitor them.
    instances: list[str]
    sentinels: list[str]
    # Both. A Sentinel's host may also have an instance of another deployment, which is outside the scope.
    hosts: list[str]


def split_target(target: str) -> list[str]:
    return [name.strip() for name in target.split(",") if name.strip()]


def select_scope(spec: Spec, target: str, remaining: Spec | None = None) -> Scope | None:
    """Return the scope of `target`, which names deployments or hosts of their instances. None if it names neither.

    `remaining` is the inventory after a removal, in which a machine's Sentinel may belong to another host. If
    another deployment loses a Sentinel, the scope includes that deployment and its Sentinels, but not its instances.
    """
    names = {*split_target(target)}
    hosts = names - spec.deployments.keys()
    selected = [each for name, each in spec.deployments.items() if name in names or hosts & {*each.instance_hosts}]
    if not selected:
        return None
    instances = [host for each in selected for host in each.instance_hosts]
    if remaining:
        selected += [each for each in _list_losing_sentinels(spec, remaining) if each not in selected]
    machines = {sentinel.machine for each in selected for sentinel in each.sentinels}
    successors = remaining.sentinels.items() if remaining else ()
    sentinels = [sentinel.name for each in selected for sentinel in each.sentinels]
    sentinels += [host for host, each in successors if each.machine in machines]
    return Scope(
        deployments=[each.name for each in selected],
        instances=instances,
        sentinels=list(dict.fromkeys(sentinels)),
        hosts=list(dict.fromkeys([*instances, *sentinels])),
    )


def _list_losing_sentinels(spec: Spec, remaining: Spec) -> list[DeploymentSpec]:
    running = {each.machine for each in remaining.sentinels.values()}
    return [each for each in spec.deployments.values() if any(one.machine not in running for one in each.sentinels)]


def find_shared_changes(spec: Spec, scope: Scope, observed: Observed, operation: str) -> Iterator[Finding]:
    """Yield an error for each pending change that cannot be applied to the target without other deployments."""
    found = {
        "replace the Redis packages": [host for host in scope.hosts if _replaces_packages(spec, observed, host)],
        "change the Sentinel's password, address, port or TLS": [
            host
            for host in scope.sentinels
            if (result := observed.get(host)) and result.sentinel and result.sentinel.affects_clients
        ],
    }
    for (change, hosts), has_instances in zip(found.items(), (True, False), strict=True):
        users = {
            name: {server.machine for server in (each.servers if has_instances else each.sentinels)}
            for name, each in spec.deployments.items()
        }
        machines = {spec.hosts[host].machine for host in hosts}
        others = [name for name in users if name not in scope.deployments and users[name] & machines]
        if others:
            together = select_affected_hosts(users, scope.deployments)
            yield Finding(
                "REDIS_TARGET_SHARES_CHANGE",
                f"this run would {change} on {', '.join(hosts)}, which also affects {', '.join(others)}",
                _advise(operation, together),
                "cistern_target",
            )


def _advise(operation: str, together: Collection[str]) -> str:
    if operation in MULTIPLE_TARGETS:
        return f"To change these deployments together, rerun with -e cistern_target={','.join(together)}"
    return "Undo that change in the inventory, or apply it first with cistern.core.redis"


def _replaces_packages(spec: Spec, observed: Observed, name: str) -> bool:
    """All servers of a machine run the programs in the package redis-tools or valkey-tools."""
    host, result = spec.hosts[name], observed.get(name)
    tools = f"{host.flavor.name}-tools"
    installed = result.facts.packages if result else {}
    return tools in installed and bool(packages.list_packages_to_install([tools], installed, host.version))


def warn_about_unrotated_passwords(spec: Spec, scope: Scope) -> Iterator[Finding]:
    """Yield a warning if deployments outside a password rotation have the same redis_password in the inventory."""
    passwords = {spec.deployments[name].first.password for name in scope.deployments}
    sharing = [name for name, each in spec.deployments.items() if each.first.password in passwords]
    if others := [name for name in sharing if name not in scope.deployments]:
        yield Finding(
            "REDIS_ROTATION_OTHERS_SKIPPED",
            f"{', '.join(others)} has the same redis_password in the inventory, but this run does not rotate it. If "
            "that password is new, cistern.core.redis would revoke the old one there without a grace period",
            f"To rotate them together, run with -e cistern_target={','.join(sharing)}",
        ).as_warning()
