"""Validate the target of an operation, and check that the play contains all hosts that must change together."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

from ...module_utils.host.findings import Finding
from .deployments import Deployment, Deployments, Removal, list_sentinels, select_linked
from .spec import DeploymentSpec


def find_target_deployment(value: str, deployments: Deployments) -> Deployment | None:
    """Return the deployment that has the name `value`, or else a host of that name."""
    return deployments.get(value) or next((each for each in deployments.values() if value in each.instance_hosts), None)


def validate_target_deployment(
    value: str, deployments: Deployments, hosts: bool = False, modes: Collection[str] | None = None
) -> Iterator[Finding]:
    """Yield an error unless `value`, the operator's cistern_target, names a Redis deployment.

    If `modes` is given, only deployments with one of these Redis modes are valid. If `hosts` is true, the name of a
    host in such a deployment is also valid.
    """
    known = [name for name, deployment in deployments.items() if modes is None or deployment.mode in modes]
    known += [host for name in known for host in deployments[name].instance_hosts] if hosts else []
    expected = "a deployment or one of its hosts" if hosts else "a deployment"
    remedy = f"Specify {expected} ({', '.join(known)}), such as -e cistern_target={next(iter(known), 'cache')}"
    if not value:
        yield Finding("VAR_MISSING", "is required", remedy, "cistern_target")
    elif value not in known:
        yield Finding("REDIS_TARGET_UNKNOWN", f"{value} is not a valid target", remedy, "cistern_target")
    elif known.count(value) > 1 and len(deployments[value].nodes) > 1:
        problem = f"{value} is both a deployment and one of its hosts"
        yield Finding("REDIS_TARGET_AMBIGUOUS", problem, "Rename the host in the inventory", "cistern_target")


def validate_promotion(spec: DeploymentSpec, playing: Collection[str]) -> Iterator[Finding]:
    if not spec.first.external_primary:
        problem = f"{spec.name} has no redis_external_primary"
        remedy = f"To promote a replica, run cistern.core.redis_switchover -e cistern_target={spec.name}"
        yield Finding("PROMOTION_NOT_FOLLOWING", problem, remedy)
    if missing := [host for host in spec.hosts if host not in playing]:
        problem = f"This run would promote {spec.name}, but excludes its hosts {', '.join(missing)}"
        yield Finding("REDIS_SOURCE_MEMBER_MISSING", problem, "Remove --limit, or include these hosts")


def validate_uninstall(removal: Removal, playing: Collection[str]) -> Iterator[Finding]:
    """Yield the errors that prevent the removal of whole deployments. `playing` lists the hosts in the play."""
    uninstalled = removal.leaving.deployments
    for name, hosts in uninstalled.items():
        if missing := [host for host in hosts if host not in playing]:
            problem = f"This run would remove the deployment {name}, but excludes its hosts {', '.join(missing)}"
            yield Finding("REDIS_REMOVAL_PARTIAL", problem, "Remove --limit, or include these hosts")
    for host, sentinel in list_sentinels(removal.before).items():
        # A Sentinel's certificate is stored with the first of its deployments that uses TLS.
        with_tls = [name for name in sentinel.deployments if removal.before[name].has_tls]
        remaining = [name for name in with_tls if name not in uninstalled]
        if remaining and remaining[0] != with_tls[0]:
            yield Finding(
                "SENTINEL_CERTIFICATE_IN_USE",
                f"The Sentinel on {host} also monitors {remaining[0]}, but its certificate is stored with "
                f"{with_tls[0]}",
                f"List the hosts of {remaining[0]} before those of {with_tls[0]} in the group redis, run "
                "cistern.core.redis, then rerun the removal",
            )


def check_password_rotation_includes_all_hosts(
    targets: Collection[str],
    deployments: Deployments,
    applications: Mapping[str, Collection[str]],
    playing: Collection[str],
) -> Iterator[Finding]:
    """Yield an error if --limit excludes an instance, Sentinel or application of the deployments in `targets`.

    `applications` is {host: names of its deployments}; "" stands for the only one.
    """
    serves = {host: {name or next(iter(deployments), "") for name in names} for host, names in applications.items()}
    for name, deployment in deployments.items():
        for host in deployment.all_hosts:
            serves.setdefault(host, set()).add(name)
    if missing := [host for host, names in serves.items() if host not in playing and not names.isdisjoint(targets)]:
        yield Finding(
            "REDIS_ROTATION_PARTIAL",
            f"--limit excludes {', '.join(missing)}, but a password must change on all hosts that share it",
            "Remove --limit, or include these hosts",
        )


def find_deployments_split_across_serial_batches(
    deployments: Deployments, batch: Collection[str], playing: Collection[str]
) -> Iterator[Finding]:
    """Yield an error for each non-standalone deployment whose members `serial` splits into different batches."""
    batch, playing = set(batch), set(playing)
    for name, deployment in select_linked(deployments).items():
        members = playing.intersection(deployment.all_hosts)
        if members & batch and members - batch:
            yield Finding(
                "PLAY_SERIAL_UNSUPPORTED",
                f"this play keyword splits the deployment {name}, whose members must be changed together",
                "Remove `serial`: the role already restarts one instance at a time",
                "serial",
            )
