"""The health verdict of a run, from the findings that its hosts have registered. It never reads their text.

Each host reports its own view, which may be partial or predate a repair, so those reports are warnings. Failures come
from redis_health and citus_health, which check a whole deployment that was changed or observed to be unavailable, and
from etcd. The doctor makes the same three checks.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from ...module_utils.host.findings import Finding, Severity, format_all
from ...module_utils.host.quoting import escape_unprintable
from ...module_utils.redis.availability.health import HealthResult
from ...module_utils.redis.instance.results import ConfigResult, InstanceHealth, InstanceReport
from ...module_utils.redis.sentinel.results import SentinelReport, SentinelResult
from ..common.results import Register, Results
from ..redis.result import CheckResult

# The subject of the findings about the Citus cluster and its etcd cluster.
CITUS = "Citus"
# Problems that a failed connection to the inventory's address and port can cause.
UNREACHABLE = {"REDIS_PRIMARY_UNAVAILABLE", "SENTINEL_NO_QUORUM", "SENTINEL_NO_PRIMARY", "CLUSTER_SLOTS_UNCOVERED"}
# Problems that end when the replica in the value `host` has synchronized.
SYNCHRONIZING = {
    "REDIS_REPLICA_LINK_DOWN",
    "REDIS_REPLICA_LOADING",
    "CLUSTER_REPLICA_LINK_DOWN",
    "CLUSTER_NODE_LOADING",
}
# {part of the first inspection: the task that changes those units}
UNITS = {
    "cache": Register.CACHE_INSTALLED,
    "backup": Register.REDIS_BACKUP_INSTALLED,
    "exporters": Register.MONITORING_CONFIGURED,
}


@dataclass(frozen=True)
class HostHealth:
    """The latest findings of one host."""

    # The host's own view. The subject of each finding is the affected host or deployment.
    reported: list[Finding] = field(default_factory=list)
    # {subject: problems} of the final health checks that the host made.
    verified: dict[str, list[Finding]] = field(default_factory=dict)
    # The hosts that those checks found to be synchronized.
    synchronized: list[str] = field(default_factory=list)
    # None unless the host is a member of the etcd cluster.
    etcd: list[Finding] | None = None
    has_instance: bool = False
    # Whether a new port or bind address awaits a restart.
    awaits_new_endpoint: bool = False


@dataclass(frozen=True)
class Verdict:
    failures: list[Finding]
    warnings: list[Finding]
    is_strict: bool = False

    @property
    def findings(self) -> list[Finding]:
        return self.failures + self.warnings

    def format_failure(self) -> str:
        reason = "problems, and health_strict is set" if self.is_strict else "critical problems"
        heading = Finding(
            "HEALTH_CHECK_FAILED",
            f"The health check found {reason}",
            "Run cistern.core.doctor to see the causes and suggested fixes.",
        )
        return "\n".join([str(heading), *(f"- {escape_unprintable(text)}" for text in format_all(self.failures))])


def decide(hosts: Sequence[HostHealth], strict: bool = False) -> Verdict:
    """Return the verdict of a run. It fails on critical problems, and also on warnings if `strict` is true."""
    reported = [finding for host in hosts for finding in host.reported]
    verified = _select_final_views(hosts, reported)
    failures = [each.about(subject) for subject, view in verified.items() for each in view if each.is_critical]
    if not any(host.has_instance for host in hosts):
        # Otherwise the health check of an instance covers the quorum.
        failures += [each for each in reported if each.code == "SENTINEL_NO_QUORUM"]
    etcd = [each.about(CITUS) for each in select_best_view(host.etcd for host in hosts)]
    failures += [each for each in etcd if each.is_critical]
    synchronized = [name for host in hosts for name in host.synchronized]
    warnings = [each for each in etcd if not each.is_critical]
    for each in reported:
        if each.code in SYNCHRONIZING and each.values.get("host") in synchronized:
            continue
        if each.code == "SENTINEL_NO_QUORUM":
            problem = f"this Sentinel cannot start a failover: {each.problem}"
            warnings.append(Finding("SENTINEL_ISOLATED", problem, each.remedy, each.subject, Severity.WARNING))
        elif each.subject not in verified or not each.is_critical:
            warnings.append(each.as_warning())
    failures, warnings = list(dict.fromkeys(failures)), list(dict.fromkeys(warnings))
    return Verdict(failures + warnings, [], True) if strict else Verdict(failures, warnings)


def select_best_view(views: Iterable[list[Finding] | None]) -> list[Finding]:
    """Return the most reliable of several hosts' findings about one deployment. None stands for no check."""
    return min((view for view in views if view is not None), key=rank_view, default=[])


def rank_view(view: Sequence[Finding]) -> tuple[bool, int]:
    """A host that is cut off from the network reports healthy peers as down, so fewer problems rank first."""
    return any(each.code == "ETCD_NO_QUORUM" for each in view), len(view)


def _select_final_views(hosts: Sequence[HostHealth], reported: Iterable[Finding]) -> dict[str, list[Finding]]:
    candidates: dict[str, list[list[Finding]]] = {}
    for host in hosts:
        for subject, view in host.verified.items():
            candidates.setdefault(subject, []).append(view)
    views = {subject: select_best_view(each) for subject, each in candidates.items()}
    if any(host.awaits_new_endpoint for host in hosts):
        # A server still listens on its previous port, so only the hosts' own reports show whether it is down.
        for subject in views.keys() - {each.subject for each in reported if each.is_critical}:
            views[subject] = [each for each in views[subject] if each.code not in UNREACHABLE]
    return views


# -- Read the registered results. Of several results for one component, the most recent one with a health check counts.


@dataclass(frozen=True)
class _Checked:
    """The result of any module that returns `health` as a list."""

    health: list[Finding] | None = None


def read_host_health(results: Results, hosts: Iterable[str]) -> list[HostHealth]:
    check = results.get(Register.REDIS_CHECK, CheckResult) or CheckResult()
    deployments = {host: name for name, members in check.members.items() for host in members.instances}
    return [
        HostHealth([_warn_of_unreachable(host, host in check.leaving.instances)])
        if any(results.is_unreachable(each, host) for each in (Register.REDIS_REACHED, Register.CITUS_REACHED))
        else _read_host(results, host, deployments.get(host, ""))
        for host in hosts
    ]


def _warn_of_unreachable(host: str, is_removed: bool) -> Finding:
    if is_removed:
        problem = "was removed from its deployment, but is unreachable and keeps its services and data"
        remedy = "Delete it from the inventory. If the machine returns, see docs/recovery/replace-machine.md"
        return Finding("REDIS_REMOVED_WHILE_UNREACHABLE", problem, remedy, host, Severity.WARNING)
    remedy = "Start the machine, or replace it as described in docs/recovery/replace-machine.md"
    return Finding("HOST_UNREACHABLE", "cannot connect over SSH, so the run skipped it", remedy, host, Severity.WARNING)


def _read_host(results: Results, host: str, deployment: str) -> HostHealth:
    observed = [
        results.get(register, InstanceReport, host, "instance")
        for register in (Register.REDIS_OBSERVED, Register.OBSERVED)
    ]
    *_later, configured = changed = [
        results.get_even_if_failed(register, ConfigResult, host)
        for register in (Register.REDIS_CONNECTIONS_VERIFIED, Register.REDIS_RESTARTED, Register.REDIS_CONFIGURED)
    ]
    views = [each.health for each in changed if each] + [each.health for each in observed if each]
    instance = next(filter(None, views), InstanceHealth())
    changes = [configured, results.get_even_if_failed(Register.SENTINEL_CHANGED, SentinelResult, host)]
    redis = results.get(Register.REDIS_VERIFIED, HealthResult, host)
    citus = results.get(Register.CITUS_VERIFIED, _Checked, host)
    verified = {redis.scope: redis.health} if redis else {}
    verified |= {CITUS: citus.health or []} if citus else {}
    return HostHealth(
        reported=[
            *(each.about(f"deployment {deployment}") for each in instance.deployment),
            *(each.about(host) for each in instance.instance),
            *_read_sentinel_findings(results, host),
            *(each.about(CITUS) for each in _read_citus_findings(results, host)),
            *(each.about(host) for each in _read_unit_findings(results, host)),
        ],
        verified=verified,
        synchronized=redis.synchronized if redis else [],
        etcd=_read_latest(results, host, [Register.ETCD_VERIFIED], "etcd"),
        has_instance=any(observed),
        awaits_new_endpoint=any(reason.changes_endpoint for each in changes if each for reason in each.restart_reasons),
    )


def _read_sentinel_findings(results: Results, host: str) -> Iterator[Finding]:
    reports = [
        results.get_even_if_failed(Register.SENTINEL_VERIFIED, SentinelResult, host),
        *(
            results.get(register, SentinelReport, host, "sentinel")
            for register in (Register.SENTINEL_OBSERVED, Register.REDIS_OBSERVED, Register.OBSERVED)
        ),
    ]
    latest: Mapping[str, list[Finding]] = next(
        (each.health for each in reports if each and each.health is not None), {}
    )
    for name, findings in latest.items():
        yield from (each.about(host).about(f"deployment {name}") for each in findings)


def _read_citus_findings(results: Results, host: str) -> Iterator[Finding]:
    changes = [Register.CITUS_VERIFIED, Register.CITUS_JOINED]
    yield from _read_latest(results, host, changes, "cluster") or []
    yield from _read_latest(results, host, [], "node") or []


def _read_unit_findings(results: Results, host: str) -> Iterator[Finding]:
    for part, register in UNITS.items():
        yield from _read_latest(results, host, [register], part, [Register.OBSERVED]) or []
    inspections = [Register.REDIS_OBSERVED, Register.OBSERVED]
    yield from _read_latest(results, host, [Register.REDIS_BUS_RESTRICTED], "bus", inspections) or []


def _read_latest(
    results: Results,
    host: str,
    changes: Iterable[Register],
    part: str,
    inspections: Iterable[Register] = (Register.CITUS_OBSERVED, Register.OBSERVED),
) -> list[Finding] | None:
    reports = [
        *(results.get_even_if_failed(register, _Checked, host) for register in changes),
        *(results.get_fields(register, _Checked, host, part) for register in inspections),
    ]
    return next((each.health for each in reports if each and each.health is not None), None)
