"""Validate the Sentinels of each deployment: quorum, placement, passwords and monitors."""

from __future__ import annotations

import itertools
import re
from collections.abc import Iterator

from ...module_utils.host.findings import Finding, Severity
from ..common.validation import parse_integer_or_default
from . import cluster_checks
from .reporting import affect
from .spec import DeploymentSpec, Instance, Sentinel, Spec

SENTINEL_SETTINGS = ("down-after-milliseconds", "failover-timeout", "parallel-syncs", "master-reboot-down-after-period")


def validate_sentinels(spec: DeploymentSpec) -> Iterator[Finding]:
    yield from filter(None, [_validate_quorum(spec), _validate_placement(spec.sentinels)])
    yield from _validate_passwords(spec)
    if not all(map(_has_password_variable, spec.sentinels)):
        yield Finding("VAR_MISSING", "one of its Sentinels has no redis_sentinel_password", "Set it in group_vars/all")
    yield from (finding.about(spec.first.locate("redis_sentinel_config")) for finding in _validate_settings(spec.first))


def _validate_quorum(spec: DeploymentSpec) -> Finding | None:
    count, where = len(spec.sentinels), spec.first.locate("redis_sentinel_quorum")
    if not 1 <= spec.quorum <= count:
        return Finding(
            "SENTINEL_QUORUM_INVALID",
            f"a quorum of {spec.quorum} is not possible with {count} Sentinels",
            f"Use 1 to {count}, or remove the variable to use a majority of the Sentinels",
            where,
        )
    if spec.quorum == 1 < count:
        problem = "with a quorum of 1, a single Sentinel that cannot reach the primary starts a failover"
        remedy = "Remove the variable to use a majority of the Sentinels"
        return Finding("SENTINEL_QUORUM_ONE", problem, remedy, subject=where, severity=Severity.WARNING)
    return None


def _validate_placement(sentinels: list[Sentinel]) -> Finding | None:
    count, machines = len(sentinels), {each.machine for each in sentinels}
    if len(machines) < count:
        remedy = "List only one host per machine in the group redis_sentinel"
        return Finding("SENTINEL_DUPLICATE_ON_MACHINE", "two of its Sentinels are on the same machine", remedy)
    if count == 1:
        return Finding(
            "SENTINEL_SINGLE_MACHINE",
            f"has a Sentinel on only one machine ({sentinels[0].machine[0]}), so no failover is possible if that "
            "machine fails",
            "Add hosts on three machines to the group redis_sentinel",
        )
    if count == 2:
        problem = "has 2 Sentinels. If one fails, the other has no majority and cannot fail over"
        return Finding("SENTINEL_COUNT_TOO_LOW", problem, "Use 3").as_warning()
    if count % 2 == 0:
        problem = f"{count} Sentinels tolerate no more failures than {count - 1} Sentinels do"
        return Finding("SENTINEL_COUNT_EVEN", problem, "Use an odd number").as_warning()
    return None


def _has_password_variable(sentinel: Sentinel) -> bool:
    # A variable that cannot be evaluated has its own error.
    names = {*sentinel.declared.values, *sentinel.declared.broken}
    return sentinel.anonymous_discovery or bool(names & {"redis_sentinel_password", "redis_password"})


def _validate_passwords(spec: DeploymentSpec) -> Iterator[Finding]:
    first, sentinels = spec.first, spec.sentinels
    is_anonymous = any(each.anonymous_discovery for each in sentinels)
    client_variable = "redis_sentinel_anonymous_discovery" if is_anonymous else "redis_sentinel_password"
    for name, values in (
        (client_variable, {each.password for each in sentinels}),
        ("redis_sentinel_admin_password", {each.admin_password for each in sentinels}),
    ):
        if len(values) > 1:
            problem = f"{name} differs between its Sentinels"
            yield Finding("VAR_DIFFERS_BETWEEN_HOSTS", problem, "Set it once, in group_vars/all")
    client, admin = (sentinels[0].password, sentinels[0].admin_password) if sentinels else ("", "")
    of_users = [each for user in first.present_users for each in (user.password, user.previous_password)]
    if admin and admin in (first.password, client, *of_users):
        yield Finding(
            "SENTINEL_ADMIN_PASSWORD_SHARED",
            "redis_sentinel_admin_password equals redis_password, redis_sentinel_password or a password in "
            "redis_users, so a client could reconfigure the Sentinels",
            "Use a separate password, or remove the variable",
        )
    secrets = {
        "redis_password": first.password,
        "redis_sentinel_password": client,
        "redis_sentinel_admin_password": admin,
    }
    for variable, secret in secrets.items():
        if re.search(r"[\s\"']", secret):
            yield Finding(
                "SENTINEL_PASSWORD_INVALID_CHARACTER",
                "contains a space or a quote. Sentinel saves passwords unquoted and could not read its configuration "
                "file again",
                "Use a password without these characters",
                first.locate(variable),
            )
    if not first.default_user and client and client == first.password:
        yield Finding(
            "SENTINEL_ADMIN_PASSWORD_REUSED",
            "its Sentinels use redis_password, so every Sentinel client could log in as cistern-admin with all "
            "permissions",
            "Set a separate redis_sentinel_password",
            severity=Severity.WARNING,
        )


def _validate_settings(instance: Instance) -> Iterator[Finding]:
    for key, value in instance.sentinel_config.items():
        number = parse_integer_or_default(value, 0)
        if key not in SENTINEL_SETTINGS:
            problem = f"{key} is not a supported Sentinel setting for a monitored primary"
            yield Finding("VAR_UNKNOWN_KEY", problem, f"Use {', '.join(SENTINEL_SETTINGS)}")
        elif number < 1 or isinstance(value, bool):
            yield Finding("VAR_OUT_OF_RANGE", f"{key} must be an integer of at least 1, not {value!r}")
        elif key == "down-after-milliseconds":
            yield from (warning.about(key).as_warning() for warning in cluster_checks.check_failure_timeout(number))


def validate_monitors(spec: Spec) -> Iterator[Finding]:
    """Yield an error if a Sentinel would have two monitors with one name, or is assigned to an unknown deployment."""
    by_name: dict[str, list[str]] = {}
    for deployment in spec.deployments.values():
        for name in dict.fromkeys([deployment.name, deployment.monitor]):
            by_name.setdefault(name, []).append(deployment.name)
    for pair in dict.fromkeys(pair for names in by_name.values() for pair in itertools.combinations(names, 2)):
        one, other = (spec.deployments[name] for name in pair)
        if shared := sorted({each.name for each in one.sentinels} & {each.name for each in other.sentinels}):
            error = Finding(
                "SENTINEL_MONITOR_NAME_DUPLICATE",
                f"{one.name} ({one.monitor}) and {other.name} ({other.monitor}) share a Sentinel, so they need "
                "different master names",
                subject="redis_sentinel_master_name",
            )
            yield affect(error, shared)
    for each in spec.sentinel_group.values():
        for name in spec.list_assigned_deployments(each):
            if name not in spec.deployments or not spec.deployments[name].mode.has_sentinels:
                problem, where = (
                    f"{name} is not a deployment with redis_mode: sentinel",
                    each.locate("redis_sentinel_deployments"),
                )
                yield affect(Finding("SENTINEL_DEPLOYMENT_UNKNOWN", problem, subject=where), [each.name])
