"""The whole validation of a Citus cluster: first its inventory, then the inventory against the observed hosts."""

from __future__ import annotations

import dataclasses
import os
import re
import uuid
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils.citus.inspection.spec import EtcdDrift, NodeDrift
from ...module_utils.citus.restore import journal
from ...module_utils.host.backup_repository import format_confirmation
from ...module_utils.host.claims.spec import Claims
from ...module_utils.host.findings import Finding, Severity
from ...module_utils.host.packages import Package
from ..ansible_compat import Variables
from ..common import certificates
from ..common.backup_directories import find_missing_directories, rate_for_run
from ..common.check import (
    find_hosts_that_skipped_role,
    is_tolerated,
    list_excluded_hosts,
    require_removal_confirmation,
    require_tags,
)
from ..common.client_cas import check_redis_and_citus_use_separate_cas
from ..common.hostvars import HostVariables
from ..common.results import Register
from ..common.validation import merge_by_host, name_hosts
from ..host import dependents, opt_in
from ..host.claims import find_resource_problems
from ..host.proxies import refuse_deleted_variable
from . import (
    backup,
    changes,
    claims,
    data_safety,
    etcd,
    groups,
    high_availability,
    inventory,
    lockouts,
    major_upgrade,
    observation,
    proxies,
    series,
    spec,
    targets,
)
from .observation import Observation
from .result import CitusCheck, EtcdPlan
from .spec import Cluster, Member, Node

# cistern_confirm does not let these operations continue after a node has lost its data.
MAINTENANCE = ("citus_remove", "citus_restart", "citus_switchover", "citus_rebuild", "citus_upgrade", "citus_rotate")
TAGS = ("citus_install", "citus_configure", "citus_topology", "citus_tables", "citus_backup")


@dataclass(frozen=True)
class Request:
    """What a run asks to have validated."""

    # The name of the operation's playbook, and cistern_target.
    operation: str = ""
    target: str = ""
    confirmed: list[str] = field(default_factory=list)
    # The register with the hosts' observations, or None to validate only the inventory.
    observed: Register | None = None
    # False if another role only reads the result. Its play has other hosts, and may run in batches.
    is_own_play: bool = True
    # Whether the run applies the role's tasks, according to --tags and check mode.
    applies_tasks: bool = True
    # Those of TAGS that the run includes.
    tags: Collection[str] = TAGS
    # Whether a restore is about to replace the data of all nodes, which may therefore be lost or damaged.
    replaces_data: bool = False
    # Whether the doctor reads the result.
    is_diagnosing: bool = False


def validate(variables: HostVariables, request: Request) -> tuple[list[Finding], CitusCheck | None]:
    """Return the errors and warnings, and the validated cluster if there is no error.

    `variables` are those of any host of the play.
    """
    cluster = spec.read_cluster(variables.inventory)
    findings = [*_validate_inventory(cluster, variables, request)]
    if not cluster.nodes:
        return findings, None
    result = _describe_cluster(cluster, request)
    result = dataclasses.replace(result, has_proxies=bool(proxies.list_proxy_hosts(variables.inventory)))
    observed: dict[str, Observation] = {}
    if request.observed:
        hosts = _Hosts(cluster, result, variables, request, request.observed)
        more, result = hosts.validate(has_errors=_has_errors(findings))
        findings, observed = [*findings, *more], hosts.observed
    if not all(is_tolerated(each, request.is_diagnosing) for each in findings):
        return findings, None
    return findings, dataclasses.replace(result, verifier=_select_verifier(result, observed, variables, request))


def _has_errors(findings: Iterable[Finding]) -> bool:
    return any(finding.is_critical for finding in findings)


def _validate_inventory(cluster: Cluster, variables: HostVariables, request: Request) -> Iterator[Finding]:
    yield from inventory.validate_inventory(cluster)
    if request.is_own_play:
        yield from check_nodes_share_serial_batch([node.host for node in cluster.nodes], variables)
    yield from targets.validate_target(cluster, request.operation, request.target, list_excluded_hosts(variables))
    if request.operation == "citus_remove" and cluster.nodes and request.target == cluster.database:
        yield from require_removal_confirmation(variables, cluster.database, "citus_remove_data")
    yield from proxies.validate_proxies(variables.inventory, cluster)
    yield from check_redis_and_citus_use_separate_cas(variables.inventory, bool(request.operation))
    yield from etcd.validate_members(cluster.etcd_members, variables.inventory)


def check_nodes_share_serial_batch(hosts: Sequence[str], variables: Variables) -> Iterator[Finding]:
    """Yield an error if the play's `serial` keyword splits the Citus nodes in `hosts` into several batches."""
    active, batch = {*variables["ansible_play_hosts"]}, {*variables["ansible_play_batch"]}
    others = [host for host in hosts if host in active and host not in batch]
    if others and not batch.isdisjoint(hosts):
        yield Finding(
            "PLAY_SERIAL_UNSUPPORTED",
            f"this play keyword separates {', '.join(others)} from the other Citus nodes, and the role must configure "
            "them together",
            "Remove `serial`; the role already restarts one node at a time",
            "serial",
        )


def find_failed_hosts(hosts: Iterable[str], variables: Variables) -> list[str]:
    """Return the `hosts` that Ansible has removed from the play, usually because they failed or were unreachable."""
    dropped = {*variables["ansible_play_hosts_all"]} - {*variables["ansible_play_hosts"]}
    return [host for host in hosts if host in dropped]


def _describe_cluster(cluster: Cluster, request: Request) -> CitusCheck:
    first, is_removal = cluster.nodes[0], request.operation == "citus_remove"
    leaving = {*targets.select_hosts(cluster.nodes, cluster.database, request.target if is_removal else "")}
    members = [dataclasses.replace(each, state="absent") if each.host in leaving else each for each in cluster.members]
    return CitusCheck(
        database=first.database,
        role=first.user,
        roles=first.roles,
        ha=first.has_ha,
        nodes=members,
        coordinator=groups.select_primaries(members, {})[0],
        pgbouncer_ports={node.host: node.pgbouncer.port for node in cluster.nodes if node.pgbouncer},
        names=inventory.list_external_certificate_common_names(cluster.nodes),
        shared_names=inventory.list_shared_server_names(cluster.nodes),
        etcd_members=cluster.etcd_members,
        application_logins=cluster.application_logins,
        claims={} if is_removal else claims.build_claims(cluster.nodes),
    )


def _select_verifier(
    result: CitusCheck, observed: Mapping[str, Observation], variables: HostVariables, request: Request
) -> str:
    """Return the host that runs the final health check, or "" to skip the check.

    The check runs if this run applies the Citus tasks, or if a node has a health problem that the role cannot repair.
    """
    hosts = {*variables["ansible_play_hosts_all"]}
    in_play = [each for host, each in observed.items() if host in hosts]
    if not request.applies_tasks and not observation.has_problem_that_role_cannot_repair(in_play):
        return ""
    reports = {host: each.node for host, each in observed.items() if each.node}
    candidates: list[Member] = [*groups.select_primaries(result.nodes, reports), *result.nodes]
    return observation.choose_health_check_host(candidates, hosts)


def find_version_mismatch(node: Node, installed: Mapping[str, Package]) -> str:
    """Return the name and version of the installed Citus package if it does not match citus_version, or else "".

    Debian suffixes are ignored, so 13.2.1.citus-1 matches 13.2.1.
    """
    for name, package in series.select_citus_packages(node, installed).items():
        if name != node.package:
            return f"{name} {package.version}"
    current = installed.get(node.package)
    if current and not re.match(rf"{re.escape(node.citus_version)}(\D|$)", current.version):
        return f"{node.package} {current.version}"
    return ""


class _Hosts:
    """Compares the inventory with the observations of the nodes and etcd members."""

    def __init__(
        self, cluster: Cluster, result: CitusCheck, variables: HostVariables, request: Request, register: Register
    ) -> None:
        self.cluster, self.result, self.variables, self.request = cluster, result, variables, request
        self.register, self.results = register, variables.inventory.results
        self.hosts = [node.host for node in cluster.nodes]
        names = dict.fromkeys([*self.hosts, *(member.name for member in cluster.etcd_members)])
        self.observed = {host: found for host in names if (found := self.results.get(register, Observation, host))}
        self.failing: list[str] = []
        if request.operation == "citus_switchover":
            # Nothing that is wrong with a failing target may prevent its replacement.
            if request.target in self.observed and not groups.is_serving(self.observed[request.target].node):
                del self.observed[request.target]
            self.failing = [host for host in self.hosts if host not in self.observed]
        self.reports: dict[str, NodeDrift] = {host: each.node for host, each in self.observed.items() if each.node}
        failed = find_failed_hosts(self.hosts, variables)
        self.failed = [host for host in failed if not self.results.is_unreachable(Register.CITUS_REACHED, host)]

    def validate(self, has_errors: bool) -> tuple[list[Finding], CitusCheck]:
        """Return the findings and the completed result. `has_errors` is whether the inventory is invalid."""
        errors = [*find_hosts_that_skipped_role(self.variables, self.hosts, self.register)]
        lost: list[str] = []
        nodes, is_upgrading = self.cluster.nodes, self.request.operation == "citus_upgrade"
        is_undo = is_upgrading and boolean(self.variables.get("citus_upgrade_undo") or False, strict=False)
        stage = major_upgrade.find_stage(nodes, self.reports, is_undo) if is_upgrading and not has_errors else ""
        installed = series.find_installed_series(nodes, self.observed)
        self.result = dataclasses.replace(self.result, major_upgrade=stage, citus_series=installed)
        # The other checks would describe the new version, which has no data until the upgrade has activated it.
        if unfinished := [*major_upgrade.refuse_other_runs(nodes, self.reports, is_upgrading)]:
            return unfinished, self.result
        undoes = stage == "undo" or any(each.upgrade and each.upgrade.is_undo for each in self.reports.values())
        if is_undo and not (undoes or has_errors):
            return [major_upgrade.refuse_undo(nodes[0])], self.result
        if stage not in ("", "follow_up"):
            errors += major_upgrade.validate(nodes, self.reports, stage, self._list_upgrade_confirmations())
            errors += self._find_unfinished_restores() if stage in ("begin", "undo") else ()
            return errors, self.result
        if not (has_errors or errors) and (renamed := self._find_renamed_clusters()):
            # The other checks would describe the empty database cluster that has the new name.
            return renamed, self.result
        if not (has_errors or errors):
            errors = self._check_patroni_groups()
        if self.request.replaces_data:
            errors += data_safety.list_refusals_that_outlast_restore(self.reports)
        elif not (has_errors or errors):
            step = data_safety.Maintain() if self.request.operation in MAINTENANCE else data_safety.Provision()
            errors, lost = data_safety.check_for_lost_data(
                self.result.nodes, self.observed, step, self.request.confirmed
            )
        # Operations do not change etcd, and their plays lack the hosts that are only etcd members.
        changes_etcd = not (self.request.operation or has_errors or errors)
        etcd_reports, plan = self._collect_etcd_reports() if changes_etcd else {}, EtcdPlan()
        if etcd_reports:
            plan, errors = self._plan_etcd(etcd_reports)
        etcd_hosts = {member.name for member in self.cluster.etcd_members} if changes_etcd and not errors else set()
        findings = [
            *errors,
            *self._find_resource_problems(self.result.claims),
            *self._find_node_errors(),
            *lockouts.find_lockouts(
                nodes, self.observed, self.request.operation, self.request.confirmed, self.result.has_proxies
            ),
            *self._report_backup_probes(),
            *self._find_missing_repository(),
            *self._find_deleted_proxies(),
            *(self._find_broken_exporters() if self.request.operation in ("", "citus_restart") else ()),
            *opt_in.find_services_installed_without_opt_in(
                self.variables.inventory, self.variables["ansible_play_hosts_all"], [self.register]
            ),
            *self._check_authority(etcd_reports, etcd_hosts - etcd_reports.keys()),
            *(self._check_citus_versions() if self.request.operation != "citus_upgrade" else ()),
            *(() if has_errors or errors else self._check_series_is_known()),
            *self._report_failed_nodes(),
            *(() if self.request.operation else self._find_skipped_prerequisites()),
            *(() if self.request.operation or has_errors or errors else self._report_changed_variables()),
            *backup.find_backup_warnings(self.cluster.nodes[0], self.reports),
            *self._find_mounted_data_directories(),
        ]
        switchover_host = "" if has_errors else self._select_switchover_host()
        if isinstance(switchover_host, Finding):
            findings, switchover_host = [*findings, switchover_host], ""
        without_patroni = [
            host
            for host in self.reports
            if self.result.ha and host in self.result.claims and "patroni" not in self._get_packages(host)
        ]
        return findings, dataclasses.replace(
            self.result,
            lost=lost,
            etcd=plan,
            without_patroni=without_patroni,
            switchover_host=switchover_host,
            failing=self.failing,
            needs_backup=self._is_backup_needed(),
        )

    def _list_upgrade_confirmations(self) -> list[str]:
        """A rehearsal stops no server, so it needs no confirmation."""
        is_rehearsal = boolean(self.variables.get("citus_upgrade_rehearse") or False, strict=False)
        return [*self.request.confirmed, *([self.cluster.database] if is_rehearsal else [])]

    def _list_inspected_nodes(self) -> list[Node]:
        present = {node.host for node in self.result.nodes if node.is_present}
        return [node for node in self.cluster.nodes if node.host in self.reports and node.host in present]

    def _find_mounted_data_directories(self) -> list[Finding]:
        warning = Finding(
            "RESTORE_DATA_DIR_IS_MOUNT",
            "is a mount point, so no backup can be restored here: a restore renames this directory",
            "Use a subdirectory of the volume; see docs/recovery/citus-restore.md",
            "citus_data_dir",
        ).as_warning()
        nodes = self._list_inspected_nodes()
        return merge_by_host((warning, node.host) for node in nodes if self.reports[node.host].is_mount_point)

    def _find_deleted_proxies(self) -> list[Finding]:
        """A restart, a switchover or a recovery is never refused for this reason."""
        if self.result.has_proxies or self.request.operation not in (
            "",
            "citus_remove",
            "citus_rotate",
            "citus_upgrade",
        ):
            return []
        node = next((each for each in self._list_inspected_nodes() if self.reports[each.host].admits_proxies), None)
        return [*refuse_deleted_variable(self.variables.inventory, "citus", node.database)] if node else []

    def _find_renamed_clusters(self) -> list[Finding]:
        return [
            error
            for node in self.cluster.nodes
            if node.host in self.reports and node.is_present
            for error in changes.find_renamed_cluster(node, self.cluster.nodes, self.reports[node.host])
        ]

    def _report_changed_variables(self) -> list[Finding]:
        found: list[tuple[Finding, str]] = []
        for node in self._list_inspected_nodes():
            observed = self.observed[node.host]
            own = [
                *(observed.tables.refused if observed.tables and "citus_tables" in self.request.tags else ()),
                *changes.find_unapplied_values(node, self.reports[node.host], observed.node_facts),
                *changes.find_disabled_features(node, observed.node_facts),
            ]
            if self.result.has_proxies:
                own += changes.find_changed_pgbouncer_port(node, self.reports[node.host])
            found += [(finding, node.host) for finding in own]
        return merge_by_host(found)

    def _is_backup_needed(self) -> bool:
        """Whether no restore point would cover the cluster after this run, and the servers will archive their WAL."""
        nodes = self._list_inspected_nodes()
        is_configuring = not self.request.operation and "citus_configure" in self.request.tags
        if any(
            self.reports[node.host].awaits_archiving and not (is_configuring and node.may_restart) for node in nodes
        ):
            return False
        primaries = groups.select_primaries(self.result.nodes, self.reports)
        is_new = format_confirmation(self.cluster.database) in self.request.confirmed
        return any(
            (each.coverage and (each.coverage.differs or is_new))
            or any(found.code == "BACKUP_REPOSITORY_CHANGED" for found in each.node_backup_probe)
            for each in (self.observed[node.host] for node in primaries if node.host in self.reports)
        )

    def _select_switchover_host(self) -> str | Finding:
        if self.request.operation != "citus_switchover":
            return ""
        requested = str(self.variables.get("citus_switchover_to") or "")
        return groups.select_switchover_host(self.result.nodes, self.reports, self.request.target, requested)

    def _find_skipped_prerequisites(self) -> Iterator[Finding]:
        tags, present = {*self.request.tags}, [node.host for node in self.result.nodes if node.is_present]
        reports = {host: self.reports[host] for host in present if host in self.reports}
        if "citus_configure" in tags and "citus_install" not in tags:
            bare = [host for host, each in reports.items() if not each.version]
            yield from require_tags(bare, "PostgreSQL must be installed first", TAGS[:1])
        elif tags & {*TAGS[2:]} and "citus_configure" not in tags:
            new = [host for host, each in reports.items() if not each.database.has_citus]
            yield from require_tags(new, "PostgreSQL must be configured and running first", TAGS[:2])

    def _get_packages(self, host: str) -> dict[str, Package]:
        return self.observed[host].node_facts.packages

    def _check_patroni_groups(self) -> list[Finding]:
        """Return the errors in a high availability cluster's primaries, standbys and installed Patroni versions."""
        if not self.result.ha:
            return []
        installed = {host: self._get_packages(host).get("patroni") for host in self.reports}
        errors = [
            high_availability.check_patroni_version(host, each.version) for host, each in installed.items() if each
        ]
        if self.request.replaces_data:
            return [*filter(None, errors)]
        may_restart = all(node.may_restart for node in self.cluster.nodes)
        if not self.request.operation:
            errors += groups.find_groups_without_primary(self.result.nodes, self.reports)
        return [*filter(None, errors), *groups.find_member_errors(self.result.nodes, self.reports, may_restart)]

    def _collect_etcd_reports(self) -> dict[str, EtcdDrift]:
        """Return the reports of the etcd members that this play has inspected."""
        names = [each.name for each in self.cluster.etcd_members if each.name in self.variables["ansible_play_batch"]]
        return {name: report for name in names if name in self.observed and (report := self.observed[name].etcd)}

    def _plan_etcd(self, reports: Mapping[str, EtcdDrift]) -> tuple[EtcdPlan, list[Finding]]:
        """Plan the etcd cluster's changes and check that a CA key can sign its certificates."""
        peers = [member.peer for member in self.cluster.etcd_members]
        errors = [
            error
            for name, each in reports.items()
            for error in etcd.check_host(name, each, self.observed[name].facts.release)
        ]
        # Patroni ignores a recreated cluster that has the previous ID and a lower Raft term.
        plan, refusals = etcd.plan_cluster(peers, reports, self.request.confirmed, uuid.uuid4().hex)
        errors += refusals
        authority = self.cluster.nodes[0].authority
        has_key = authority.key or os.path.exists(f"{authority.dir}/ca.key")
        unsigned = ", ".join(name for name, report in reports.items() if report.renewal)
        if unsigned and not has_key and certificates.read_signing_ca(authority.dir, authority.certificate):
            problem = f"etcd needs new certificates on {unsigned}, but {authority.dir} has no ca.key"
            remedy = (
                "Restore the key or set citus_ca_key. If the CA key is not available, run etcd yourself and list its "
                "members in citus_etcd_endpoints"
            )
            errors.append(Finding("TLS_CA_KEY_MISSING", problem, remedy, "citus_ca_dir"))
        return EtcdPlan() if self.failed else plan, errors

    def _find_resource_problems(self, claimed: Mapping[str, Claims]) -> list[Finding]:
        usage = {
            host: found for host in claimed if host in self.reports and (found := self.observed[host].node_facts.usage)
        }
        machines = {node.host: node.machine for node in self.cluster.nodes}
        servers = claims.list_named_servers([node for node in self.cluster.nodes if node.host in claimed])
        return find_resource_problems(claimed, usage, machines, servers)

    def _find_node_errors(self) -> Iterator[Finding]:
        """Yield the errors found while inspecting the nodes, and an error for each node that is being restored."""
        for host, report in self.reports.items():
            observed = self.observed[host]
            for error in [*report.errors, *(observed.catalog.errors if observed.catalog else ())]:
                yield name_hosts(error, [host])
        yield from self._find_unfinished_restores()

    def _find_unfinished_restores(self) -> Iterator[Finding]:
        for node in (each for each in self.cluster.nodes if each.host in self.reports):
            if any(path.endswith(f"/{journal.CLOSED}") for path in self.observed[node.host].node_facts.files):
                old = major_upgrade.find_old_cluster(node, self.reports[node.host])
                version = f" with postgresql_version: '{old.version}'" if old else ""
                yield Finding(
                    "CITUS_RESTORE_IN_PROGRESS",
                    f"{node.host} is being restored and rejects clients",
                    f"Finish the restore{version}: cistern.core.citus_restore "
                    f"-e cistern_target={self.cluster.database} -e citus_restore_to=latest",
                )

    def _find_broken_exporters(self) -> Iterator[Finding]:
        for host, observed in self.observed.items():
            machines = [node.machine for node in self.cluster.nodes if node.host == host]
            ports = [node.port for node in self.cluster.nodes if node.machine in machines]
            used = [each for each in observed.node_facts.dependents if each.product == "postgresql"]
            broken = [each for each in used if ports and each.port not in ports]
            yield from (name_hosts(error, [host]) for error in dependents.refuse_disconnection(broken, self.variables))

    def _report_backup_probes(self) -> list[Finding]:
        """Return the problems of changed backup settings. A switchover does not install them, and may be urgent."""
        if self.request.operation == "citus_switchover":
            return []
        return merge_by_host((found, host) for host, each in self.observed.items() for found in each.node_backup_probe)

    def _find_missing_repository(self) -> list[Finding]:
        states = {host: found for host, each in self.observed.items() if (found := each.node_backup_directory)}
        sets_up = not self.request.operation and "citus_backup" in self.request.tags
        errors = find_missing_directories(states, self.cluster.database, "citus", self.request.confirmed)
        return merge_by_host((rate_for_run(error, "citus", sets_up), host) for error, host in errors)

    def _check_authority(self, etcd_reports: Mapping[str, EtcdDrift], excluded_members: set[str]) -> Iterator[Finding]:
        """Yield the findings about a lost, new or replaced CA. A switchover needs no CA, and may be urgent."""
        if self.request.operation == "citus_switchover":
            return
        renewals: list[tuple[str, Finding | None]] = []
        uninspected = []
        for host in self.result.claims:
            # site.yml inspects all hosts before it applies the role to some of them.
            if found := self.observed.get(host) or self.results.get(Register.OBSERVED, Observation, host):
                renewals.append((host, found.node.tls.renewal if found.node else None))
            else:
                uninspected.append(host)
        renewals += [(name, report.renewal) for name, report in etcd_reports.items()]
        left_out = sorted(list_excluded_hosts(self.variables) & {*self.result.claims} | excluded_members)
        yield from certificates.check_ca_change_includes_all_hosts(
            "citus_ca_dir", [why for _host, why in renewals], left_out
        )
        authority = self.cluster.nodes[0].authority
        yield from certificates.check_controller_has_ca(
            authority.dir, "citus_ca_dir", renewals, uninspected, spec.CA_FILE, authority.certificate
        )

    def _check_citus_versions(self) -> Iterator[Finding]:
        """Yield an error if an installed Citus version differs from citus_version. Only an upgrade changes it."""
        newest = self.result.citus_series
        for node in (each for each in self.cluster.nodes if each.host in self.reports):
            if other := find_version_mismatch(node.with_series(newest), self._get_packages(node.host)):
                wanted = node.citus_version or f"not set, and the newest series on any node is {newest}"
                yield Finding(
                    "CITUS_UPGRADE_REQUIRED",
                    f"is {wanted}, but {node.host} has {other}",
                    f"Run cistern.core.citus_upgrade -e cistern_target={self.cluster.database} to upgrade all nodes"
                    + (", or set `citus_version` to the installed version" if node.citus_version else ""),
                    node.declared.locate("citus_version"),
                )

    def _check_series_is_known(self) -> Iterator[Finding]:
        """Yield an error if a node would get the newest series, although another node may have an older one."""
        is_known = self.cluster.nodes[0].citus_version or self.result.citus_series
        may_install = self.request.operation in ("", "citus_upgrade") and self.reports and not self.failed
        others = [node.host for node in self.result.nodes if node.is_present and node.host not in self.reports]
        if may_install and others and not is_known:
            yield series.refuse_uninspected(others)

    def _report_failed_nodes(self) -> Iterator[Finding]:
        if skipped := [host for host in self.failing if self.results.get_status(self.register, host)]:
            yield Finding(
                "CITUS_NODE_SKIPPED",
                "accepts no queries or cannot be inspected, so the switchover runs no task there",
                "Afterwards, run cistern.core.doctor to see the cause",
                ", ".join(skipped),
                Severity.WARNING,
            )
        if self.failed:
            yield Finding(
                "CITUS_NODE_FAILED",
                f"{', '.join(self.failed)} failed earlier in this play, so the role does not configure any Citus node",
                "Fix the failure, or exclude the host with --limit",
                severity=Severity.WARNING,
            )
