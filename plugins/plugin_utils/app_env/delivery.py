"""Determine which applications have received their .env file during a password rotation."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field

from ..common.hostvars import Inventory
from ..common.results import Register


@dataclass(frozen=True)
class Delivery:
    # The hosts that did not receive the file.
    missing: list[str]
    # Whether all applications were restarted, and none has a login of the operator's that may be outdated.
    restarted: bool


@dataclass(frozen=True)
class CommandResult:
    rc: int | None = None


@dataclass(frozen=True)
class EnvFileResult:
    own_logins: list[str] = field(default_factory=list)


def check_env_files_are_deployed(inventory: Inventory, deployments: Iterable[str] | None = None) -> Delivery:
    """Check that the application hosts received their .env file in this run and were restarted.

    If `deployments` is given, check only the applications that use these Redis deployments.
    """
    hosts, results = inventory.groups["app"], inventory.results
    if deployments is not None:
        # An application that names no deployment uses the only one.
        names = {"", *deployments}
        hosts = [host for host in hosts if (inventory[host]["app_env_deployment"] or "") in names]
    # A host reaches the restart task only after its file is written.
    statuses = {host: results.get_status(Register.APP_ENV_RESTARTED, host) for host in hosts}
    restarts = [results.get(Register.APP_ENV_RESTARTED, CommandResult, host) for host in hosts]
    updates = [results.get(Register.APP_ENV_WRITTEN, EnvFileResult, host) for host in hosts]
    has_own_logins = any(each and each.own_logins for each in updates)
    return Delivery(
        missing=[host for host, status in statuses.items() if not status or status.failed or status.unreachable],
        restarted=bool(hosts) and not has_own_logins and all(each and each.rc == 0 for each in restarts),
    )
