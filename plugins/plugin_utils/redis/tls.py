"""Enable or disable TLS without downtime, by moving a deployment one level per run.

off        plaintext only
both       TLS and plaintext; replication, Sentinels and the cluster bus still use plaintext
linked     replication, Sentinels and the cluster bus use TLS; the plain port stays open for clients
required   TLS only

Adjacent levels are compatible, so the servers of a deployment can change in any order.

Only a routine run advances. Operations and the doctor first read the servers' TlsState, and stay at that level.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Iterator, Mapping, Sequence

from ...module_utils.host.findings import Finding, Severity
from ...module_utils.redis.inspection.spec import RedisObservation
from ...module_utils.redis.instance.results import InstanceReport
from ...module_utils.redis.tls import LEVELS, LINKED
from ...module_utils.redis.tls_state import TlsState
from ..common.results import Register, Results
from .spec import BOTH, OFF, REQUIRED, DeploymentSpec, Spec

# The results of the action observe by host. None stands for a host that could not be inspected.
Observed = Mapping[str, RedisObservation | None]
# The results of redis_tls_state by host, for the configured instances that an operation has reached.
States = Mapping[str, TlsState]

# Cistern manages these directives unless redis_tls is off.
MANAGED_DIRECTIVES = (
    *("tls-port", "tls-cert-file", "tls-key-file", "tls-ca-cert-file", "tls-ca-cert-dir", "tls-auth-clients"),
    *("tls-replication", "tls-cluster", "tls-client-cert-file", "tls-client-key-file", "tls-auth-clients-user"),
)
# The directives that a Sentinel inherits from the instances that it monitors.
CIPHER_DIRECTIVES = ("tls-protocols", "tls-ciphers", "tls-ciphersuites")
# The state after a run, by level.
LEVEL_STATES = {
    OFF: Finding("TLS_ROLLOUT_OFF", "its servers accept only plaintext"),
    BOTH: Finding("TLS_ROLLOUT_BOTH", "its instances accept both TLS and plaintext"),
    LINKED: Finding("TLS_ROLLOUT_LINKED", "its servers use TLS with each other but still accept plaintext clients"),
    REQUIRED: Finding("TLS_ROLLOUT_REQUIRED", "its servers accept only TLS"),
}
MAX_LISTED_CLIENTS = 5


def has_tls_between_servers(level: str) -> bool:
    """Whether replication, Sentinels and the cluster bus use TLS at this level."""
    return level in (LINKED, REQUIRED)


def get_instance_report(observed: Observed, host: str) -> InstanceReport | None:
    return found.instance if (found := observed.get(host)) else None


def _list_reports(deployments: Iterable[DeploymentSpec], observed: Observed) -> list[InstanceReport]:
    hosts = (host for each in deployments for host in each.instance_hosts)
    return [report for host in hosts if (report := get_instance_report(observed, host))]


def plan_levels(spec: Spec, observed: Observed) -> dict[str, str]:
    """Return {deployment: the level that this run applies}.

    A Sentinel uses TLS for all of its deployments or for none, so deployments that share a Sentinel switch together.
    """
    found: dict[str, str] = {}
    for related in group_by_shared_sentinel(spec.deployments.values()):
        is_required = any(instance.tls == REQUIRED for each in related for instance in each.instances)
        is_linked = any(has_tls_between_servers(report.tls) for report in _list_reports(related, observed))
        for group in [related] if is_required or is_linked else [[each] for each in related]:
            found |= dict.fromkeys((each.name for each in group), _plan_shared_level(group, observed))
    return found


def read_states(results: Results, spec: Spec) -> States:
    """Return the states that an operation or the doctor has read. A routine run discards them."""
    found = {host: results.get(Register.REDIS_TLS_STATE, TlsState, host) for host in spec.instances}
    return {host: each for host, each in found.items() if each and each.level in LEVELS}


def _list_states(deployment: DeploymentSpec, states: States) -> list[TlsState]:
    return [states[host] for host in deployment.instance_hosts if host in states]


def hold_levels(spec: Spec, planned: Mapping[str, str], states: States) -> dict[str, str]:
    """Return `planned` with the current level of each deployment that has `states`.

    If the servers differ, a run was interrupted. The last complete level is then the farthest from redis_tls.
    """
    held = {}
    for name, deployment in spec.deployments.items():
        if found := sorted((each.level for each in _list_states(deployment, states)), key=_get_level_index):
            held[name] = found[0 if _get_level_index(found[0]) < _get_level_index(deployment.first.tls) else -1]
    # A shared Sentinel has one port, also for the deployments that an operation does not contact.
    for group in group_by_shared_sentinel(spec.deployments.values()):
        level = next((held[each.name] for each in group if each.name in held), "")
        for each in group if level else ():
            if has_tls_between_servers(planned[each.name]) != has_tls_between_servers(level):
                held.setdefault(each.name, level)
    return {**planned, **held}


def hold_client_authentication(deployment: DeploymentSpec, states: States) -> str:
    """Return the servers' tls-auth-clients, or "" without `states`. If they differ, "optional" suits all of them."""
    found = {each.clients for each in _list_states(deployment, states)}
    return "" if not found else found.pop() if found in ({"no"}, {"yes"}) else "optional"


def refuse_interrupted_migration(deployment: DeploymentSpec, states: States) -> Iterator[Finding]:
    """Yield an error if the servers are at different levels. An operation that configures them would move some back."""
    if len(levels := {each.level for each in _list_states(deployment, states)}) > 1:
        problem = (
            f"a run that changes redis_tls has not reached all servers, which are at {' and '.join(sorted(levels))}"
        )
        remedy = "Run cistern.core.site first, then repeat this operation"
        yield Finding("TLS_MIGRATION_IN_PROGRESS", problem, remedy, f"deployment {deployment.name}")


def _plan_shared_level(group: Sequence[DeploymentSpec], observed: Observed) -> str:
    """Return the level for deployments that advance together, and only once all have completed the previous level."""
    members = [instance for each in group for instance in each.instances]
    target = max((each.tls for each in members), key=_get_level_index)
    found: list[str | None] = []
    for each in members:
        report = get_instance_report(observed, each.name)
        # An inspection that ended early has no health, and did not determine the level.
        level = report.tls if report and report.health else None
        # A standalone server has no peers, so it skips the level "linked".
        found.append(LINKED if (level, target, each.mode.linked) == (BOTH, REQUIRED, False) else level)
    present = {level for level in found if level}
    if len(present) == 1 and not _is_level_complete(group, observed, has_tls_between_servers(*present)):
        return present.pop()
    reached = get_next_level(target, found)
    # Keep a port open while clients are connected to it.
    reports = _list_reports(group, observed)
    if reached == OFF and any(report.tls_clients for report in reports):
        return BOTH
    return LINKED if reached == REQUIRED and any(report.plaintext_clients for report in reports) else reached


def _is_level_complete(group: Sequence[DeploymentSpec], observed: Observed, by_tls: bool) -> bool:
    """Whether the previous level has taken effect on all replicas and Sentinels.

    All replicas must be connected to their primary. All Sentinels must monitor the deployments, over TLS if `by_tls` is
    true and in plaintext otherwise.
    """
    for deployment in group:
        for sentinel in deployment.sentinels:
            found = observed.get(sentinel.name)
            summary = found.sentinel.summary if found and found.sentinel else None
            if summary and (summary.uses_tls != by_tls or deployment.name not in summary.monitors):
                return False
    return all(report.is_linked for report in _list_reports(group, observed))


def _get_level_index(level: str) -> int:
    return LEVELS.index(level) if level in LEVELS else 0


def get_next_level(target: str, found: Sequence[str | None]) -> str:
    """Return a deployment's next level on the way to `target`.

    `found` lists each server's level. An entry is "" if the server does not run yet, and None if it was not inspected.
    """
    wanted, known = _get_level_index(target), [LEVELS.index(each) for each in found if each]
    if not known or {*known} == {wanted}:
        return LEVELS[wanted]
    lowest, highest = min(known), max(known)
    if None in found and (lowest, wanted > 0) != (0, True):
        # An unobserved server may not have completed the previous step.
        return LEVELS[lowest]
    return LEVELS[lowest + 1 if wanted > lowest else highest - 1]


def group_by_shared_sentinel(deployments: Iterable[DeploymentSpec]) -> list[list[DeploymentSpec]]:
    groups: list[tuple[list[DeploymentSpec], set[str]]] = []
    for deployment in deployments:
        hosts = {each.name for each in deployment.sentinels}
        overlapping = [group for group in groups if hosts & group[1]] if hosts else []
        if overlapping:
            groups = [group for group in groups if hosts.isdisjoint(group[1])]
        members = [each for group in overlapping for each in group[0]]
        groups.append(([*members, deployment], hosts.union(*(group[1] for group in overlapping))))
    return [members for members, _hosts in groups]


def plan_client_authentication(deployment: DeploymentSpec, observed: Observed) -> str:
    """Return the value of tls-auth-clients for a deployment: "no", "optional" or "yes".

    The value is "no" without mTLS. While mTLS is being enabled, it is "optional". It becomes "yes" in the first run
    that finds a client certificate on every machine of the deployment.
    """
    if deployment.first.tls == OFF or deployment.first.tls_clients == "password":
        return "no"
    inspected = [each for each in _list_reports([deployment], observed) if each.health]
    # Before the hosts are observed, assume the final state, so that they are compared with it.
    if not inspected or any(each.requires_client_certificates for each in inspected):
        return "yes"
    ready = [each for each in inspected if not each.tls or not each.certificate.client_renewal]
    return "yes" if len(ready) == len(deployment.instances) else "optional"


def describe_unfinished_migration(
    deployment: DeploymentSpec, level: str, clients: str, observed: Observed
) -> Iterator[Finding]:
    """Yield a warning if the migration to or from TLS or mTLS needs another run after this one."""
    subject, target = f"deployment {deployment.name}", deployment.first.tls
    if level != target:
        reports = _list_reports([deployment], observed)
        plain = sorted({address for each in reports for address in each.plaintext_clients})
        encrypted = sorted({address for each in reports if each.tls == BOTH for address in each.tls_clients})
        remedy = "Run again to continue"
        if plain and (level, target) == (LINKED, REQUIRED):
            remedy += f" once these clients use TLS: {', '.join(plain[:MAX_LISTED_CLIENTS])}"
        if encrypted and (level, target) == (BOTH, OFF):
            remedy += f" once these clients use plaintext: {', '.join(encrypted[:MAX_LISTED_CLIENTS])}"
        state = LEVEL_STATES[level]
        problem = f"redis_tls is {target}; after this run {state.problem}"
        yield dataclasses.replace(state, problem=problem, remedy=remedy, subject=subject).as_warning()
    if clients == "optional":
        problem, remedy = (
            "clients without a certificate are still accepted",
            "The next run makes certificates mandatory",
        )
        yield Finding("TLS_CLIENT_AUTH_PENDING", problem, remedy, subject, Severity.WARNING)
