"""The models of citus_restore.yml and citus_rotate.yml."""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import cached_property

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils.citus.access import DATA_ROLES
from ...module_utils.citus.catalog import CatalogSpec, build_grant_statements
from ...module_utils.citus.password.spec import PasswordResult
from ...module_utils.citus.restore.journal import Journal
from ...module_utils.citus.restore.spec import HbaFiles, RestoreNode, RestorePlan, RestoreResult, RestoreSpec
from ...module_utils.host.findings import Finding, format_all
from ...module_utils.units.spec import UnitsSpec
from ..app_env.delivery import check_env_files_are_deployed
from ..citus import backup, restore, spec
from ..citus.spec import Backup, Retention
from ..common.results import Register
from ..common.validation import name_hosts
from .citus_cluster import ClusterModel
from .citus_server import ServerModel

RESTORE_PHASES = (
    Register.CITUS_RESTORE_FETCHED,
    Register.CITUS_RESTORE_CLOSED,
    Register.CITUS_RESTORE_REPLACED,
    Register.CITUS_RESTORE_PROVEN,
)
# The restore services mount citus_restore_backup here, in their private /tmp.
SOURCE_PATHS = backup.Paths("/tmp/source/lock", "/tmp/source/ssh-key", "/tmp/source/known-hosts")


@dataclass(frozen=True)
class RestoreStatus:
    # The available restore points. If citus_restore_to is unset, this is the only field that is set.
    points: list[str] = field(default_factory=list)
    # The reasons why the restore cannot start, and the failures during the restore, which cause a rollback.
    errors: list[str] = field(default_factory=list)
    problems: list[str] = field(default_factory=list)
    has_previous_data: bool = False
    # Whether this host restores the data of its Citus group.
    is_target: bool = False
    # Whether this host restores the coordinator's data, and therefore verifies the restored cluster.
    verifies: bool = False
    is_resumed: bool = False
    # Whether this host creates a restore point of the current data.
    creates_point: bool = False
    # Whether the primary of this host's group lacked its data at the last inspection.
    is_group_lost: bool = False
    # Whether the cluster needs a backup afterwards: the previous data's may have expired, and `latest` is undone data.
    needs_backup: bool = False
    # For the operator: the selected restore point or the effect of an undo, and how to undo the restore.
    selection: str = ""
    undo: str = ""


@dataclass(frozen=True)
class RotationPlan:
    # The login role that receives the new password.
    next_role: str
    # The common names in the Citus nodes' certificates.
    common_names: list[str]
    # Whether the operator has set citus_rotate_grace_seconds.
    is_timed: bool
    has_restarted_applications: bool
    confirm: list[str]
    # The application hosts that did not receive their .env file in this run.
    stale_applications: list[str]


class RestoreModel(ServerModel):
    @property
    def requested_point(self) -> str:
        return str(self.variables.get("citus_restore_to") or "")

    @cached_property
    def source(self) -> Backup | None:
        """citus_restore_backup, or None if the restore uses this cluster's own repository."""
        return spec.load_backup(self.variables.get("citus_restore_backup"))

    @cached_property
    def observations(self) -> dict[str, RestoreResult]:
        """The backups, restore progress and disk space that each node reported.

        Every node is queried, because each may have its own local backup repository.
        """
        register = Register.CITUS_RESTORE_OBSERVED
        return {
            host: found for host in self.present_hosts if (found := self.results.get(register, RestoreResult, host))
        }

    @cached_property
    def targets(self) -> list[str]:
        """The hosts that restore the backup, one for each Citus group, coordinator first.

        Each is the group's primary, unless another node of the group has an unfinished restore.
        """
        unfinished = [host for host, result in self.observations.items() if not result.journal.admits_clients]
        return [
            next((node.host for node in members if node.host in unfinished), primary.host)
            for primary, members in zip(self.primaries, self.node_groups)
            if primary.is_present
        ]

    @property
    def journals(self) -> dict[str, Journal]:
        return {host: self.observations[host].journal for host in self.targets}

    @property
    def repository(self) -> restore.Repository:
        results = [self.observations[host] for host in self.targets]
        errors = list(dict.fromkeys(result.repository_error for result in results if result.repository_error))
        return restore.Repository(
            points=results[0].points,
            backups={stanza: backups for result in results for stanza, backups in result.backups.items()},
            error=Finding.from_error(errors[0].code, RuntimeError(*errors)) if errors else None,
        )

    @property
    def is_resumed(self) -> bool:
        return not all(journal.admits_clients for journal in self.journals.values())

    @cached_property
    def lost_hosts(self) -> list[str]:
        """The targets that are empty, or have only the data of a standby."""
        return [
            host
            for host in self.targets
            if (report := self.reports.get(host))
            and (
                (report.metadata and report.metadata.has_never_joined)
                or (report.member and report.member.has_standby_signal)
            )
        ]

    @cached_property
    def omitted_workers(self) -> list[str]:
        """The addresses of the workers in pg_dist_node that do not take part in the restore."""
        report = self.reports.get(self.targets[0])
        return [
            each.address
            for each in (report.metadata.nodes if report and report.metadata else [])
            if each.group
            and not any(each.endpoint == node.endpoint or each.group == node.group for node in self.present_nodes)
        ]

    @property
    def is_reversible(self) -> bool:
        if self.is_resumed:
            return all(journal.is_reversible for journal in self.journals.values())
        return not (self.lost_hosts or self.omitted_workers)

    def check_prerequisites(self) -> Iterator[Finding]:
        """Yield the reasons why the restore cannot start."""
        if self.variables.get("cistern_target") != self.node.database:
            problem = f"must be the cluster's database, {self.node.database}"
            yield Finding("RESTORE_TARGET_INVALID", problem, subject="cistern_target")
        if self.source:
            yield from backup.validate_restore_source(self.source, self.node)
        elif not self.node.backup and self.requested_point != restore.PREVIOUS:
            remedy = "To restore another cluster's backup, set citus_restore_backup"
            yield Finding("BACKUP_NOT_CONFIGURED", "is not set", remedy, "citus_backup")
        if self.has_nodes_excluded_by_limit:
            yield Finding("RESTORE_LIMIT_NOT_ALLOWED", "a restore must include all nodes", "Remove --limit", "--limit")
        required = {"repository": self.source.repository, "password": self.source.password} if self.source else {}
        if missing := [key for key, value in required.items() if not value]:
            yield Finding(
                "VAR_MISSING", f"has no valid `{'` and no `'.join(missing)}` key", subject="citus_restore_backup"
            )
        if self.has_ha and self.requested_point:
            yield from self._check_high_availability_prerequisites()

    def _check_high_availability_prerequisites(self) -> Iterator[Finding]:
        if absent := [node.host for node in self.nodes if not node.is_present]:
            yield Finding(
                "RESTORE_MEMBER_ABSENT",
                f"is absent for {', '.join(absent)}, so the restore would skip that host, and Patroni could promote "
                "it with its old data",
                "Stop Patroni there, and delete the host from the inventory",
                "citus_node_state",
            )
        if not self.node.may_restart:
            yield Finding(
                "CITUS_HA_NEEDS_RESTART",
                "must allow restarts, because each restored server restarts when Patroni takes it over",
                "Rerun with -e citus_restart_policy=rolling",
                "citus_restart_policy",
            )

    def build_restore_spec(self) -> RestoreSpec:
        """Return the options of the module citus_restore, with secrets. Each task sets its own `phase`."""
        node, plan = self.node, None
        if self.host in self.observations:
            own = self._plan_restore().nodes.get(self.host, RestorePlan())
            plan = dataclasses.replace(
                own, role=self._find_application_role(), has_ha=self.has_ha, is_reversible=self.is_reversible
            )
        return RestoreSpec(
            phase="observe",
            node=RestoreNode(
                node.postgresql_version,
                node.cluster,
                node.data_dir,
                node.port,
                node.database,
                node.roles,
                node.locale,
                is_backed_up=self.is_backed_up,
                source_dir=backup.get_local_directory(self.source) if self.source else "",
                replaces_source=boolean(self.variables.get("citus_restore_replaces_source") or False, strict=False),
            ),
            password=node.password,
            unit=node.backup_unit,
            state=node.backup_state_dir,
            source=self._render_source_files(self.source) if self.source else {},
            plan=plan,
            hba=HbaFiles(self.describe_hba_file(), self.describe_hba_file(is_restoring=True)),
            repairs=self._list_repairs() if plan else [],
        )

    def _list_repairs(self) -> list[str]:
        """Return the statements for Cistern's own roles. The run that follows the restore updates citus_users."""
        catalog = CatalogSpec(database=self.node.database, port=self.node.port, owner=self.node.user)
        return [self.build_access_repair(), *build_grant_statements(catalog)]

    def describe_status(self) -> RestoreStatus:
        if not self.requested_point:
            return RestoreStatus(points=restore.format_restore_points(self.repository))
        problems = [
            problem.about(host)
            for register in RESTORE_PHASES
            for host in self.present_hosts
            for problem in (self.results.get(register, RestoreResult, host) or RestoreResult()).problems
        ]
        is_target = self.host in self.targets
        plan = self._plan_restore()
        can_back_up = self.is_backed_up and not self.repository.error
        undo = f"cistern.core.citus_restore -e cistern_target={self.node.database} -e citus_restore_to=previous"
        if self.requested_point == restore.PREVIOUS:
            undo += f" -e cistern_confirm={self.node.database}"
        return RestoreStatus(
            errors=format_all(plan.errors),
            problems=format_all([*problems, *self._find_failovers_during_fetch()]),
            has_previous_data=is_target and self.journals[self.host].admits_clients,
            is_target=is_target,
            verifies=self.host == self.targets[0],
            is_resumed=self.is_resumed,
            creates_point=self.host == self.targets[0] and can_back_up and self.is_reversible and not self.is_resumed,
            is_group_lost=any(node.host in self.lost_hosts for node in self.members),
            needs_backup=can_back_up and self.requested_point == restore.PREVIOUS,
            selection=self._describe_selection(plan),
            undo=f"To undo this restore, run {undo}" if self.is_reversible else "This restore cannot be undone.",
        )

    def _describe_selection(self, plan: restore.ClusterRestore) -> str:
        if plan.undone:
            next_xids = {host: result.next_xid for host, result in self.observations.items()}
            return restore.describe_undo(plan.undone, next_xids, time.time())
        return restore.describe_selection(plan.point, self.requested_point, time.time()) if plan.point else ""

    def _find_failovers_during_fetch(self) -> list[Finding]:
        hosts = self.present_hosts if self.has_ha else []
        fetched = [host for host in hosts if self.results.get(Register.CITUS_RESTORE_FETCHED, RestoreResult, host)]
        return [
            Finding(
                "RESTORE_PRIMARY_CHANGED", f"{host} became a primary while the backup was fetched; rerun the restore"
            )
            for host in self.targets
            if fetched and host not in fetched
        ]

    def _plan_restore(self) -> restore.ClusterRestore:
        members = {node.host: node for node in self.present_nodes}
        coordinator, *workers = [
            restore.Target(
                host=node.host,
                address=node.address,
                port=node.port,
                is_coordinator=node.host == self.targets[0],
                stanza=self.node.format_stanza_name(node),
                group=node.group,
                standbys=[
                    each.host for each in members.values() if self.has_ha and each.group == node.group and each != node
                ],
            )
            for node in (members[host] for host in self.targets)
        ]
        request = restore.Request(
            to=self.requested_point,
            nodes=[*workers, coordinator],
            source=self.variables.get("citus_restore_source") or "",
            database=self.node.database,
            confirmed=[*map(str, self.confirmations)],
            lost=self.lost_hosts,
            omitted=self.omitted_workers,
            at=min(result.observed_at for result in self.observations.values()),
            is_copy=self.source is not None,
        )
        journals = {host: result.journal for host, result in self.observations.items()}
        disks = {host: result.disk for host, result in self.observations.items() if result.disk}
        return restore.plan_cluster_restore(request, self.repository, journals, disks)

    def _find_application_role(self) -> str:
        """Return the PostgreSQL role that the application logged in as before the restore.

        The name comes from the servers, or from the saved progress of an interrupted restore.
        """
        results = (self.results.get(Register.CITUS_ROLE_BEFORE, PasswordResult, host) for host in self.present_hosts)
        names = [*(result.role for result in results if result), *(journal.role for journal in self.journals.values())]
        return next(filter(None, names), "")

    def build_units_spec(self) -> UnitsSpec:
        """Return the service that reads citus_restore_backup on a node without citus_backup."""
        return self.backup.build_restore_units_spec(self.source) if self.source else UnitsSpec(files=[])

    def _render_source_files(self, source: Backup) -> dict[str, str]:
        """Return the pgBackRest configuration, SSH key and known_hosts for restoring another cluster's backup.

        An unset key or known_hosts file is returned as "", without a trailing newline. Otherwise Ansible would treat
        the newline as a secret and mask every newline in its output.
        """
        # The repository is only read, so it has no retention.
        # The source's spool directory is outside the sandbox, or in use by the source on a shared machine.
        options = {**source.options, "archive-async": False, "spool-path": "/tmp/source/spool"}
        unlimited = dataclasses.replace(source, keep=Retention(), options=options)
        return {
            "conf": backup.render_pgbackrest_config(unlimited, self.node, SOURCE_PATHS),
            "ssh-key": f"{source.ssh_key}\n" if source.ssh_key else "",
            "known-hosts": f"{source.known_hosts}\n" if source.known_hosts else "",
        }


class RotationModel(ClusterModel):
    def check_prerequisites(self) -> Finding | None:
        """Return the reason why the password cannot be rotated now."""
        roles = self.list_rotation_states()
        if self.has_nodes_excluded_by_limit:
            problem = "a password rotation must include all nodes"
            return Finding("CITUS_ROTATION_LIMIT_PARTIAL", problem, "Remove --limit", "--limit")
        if not roles:
            problem = f"The PostgreSQL role {self.check.role} does not exist yet"
            return Finding("CITUS_ROLE_MISSING", problem, "Run cistern.core.citus")
        if not all(role.has_data_login for role in roles):
            problem = f"The PostgreSQL role {DATA_ROLES[0]} does not exist yet"
            return Finding("CITUS_ROLE_MISSING", problem, "Run cistern.core.citus with the current password first")
        if all(role.is_converged for role in roles):
            return Finding(
                "CITUS_PASSWORD_UNCHANGED",
                f"{self.check.database} already accepts only this password, so there is nothing to rotate",
                "Set citus_password to the new password first",
                "citus_password",
            )
        if not roles[0].next:
            return Finding(
                "CITUS_ROTATION_IN_PROGRESS",
                "An earlier password rotation has not finished, and citus_password has changed since",
                "Set citus_password back to the new password of that rotation and rerun",
            )
        rotated = self.node.application_roles
        if hosts := [host for host in self.groups["redis"] if self._get_cache_warming_user(host) in rotated]:
            error = Finding(
                "CITUS_ROTATION_ROLE_SHARED",
                "uses the application's PostgreSQL role, whose name changes with each password rotation",
                "Use a separate role for cache warming; see docs/applications/cache-warm.md",
                "cache_warm_database",
            )
            return name_hosts(error, hosts)
        return None

    def plan_rotation(self) -> RotationPlan:
        delivery = check_env_files_are_deployed(self.inventory)
        return RotationPlan(
            next_role=self.list_rotation_states()[0].next,
            common_names=self.common_names,
            is_timed=self.variables.get("citus_rotate_grace_seconds") not in (None, ""),
            has_restarted_applications=delivery.restarted,
            confirm=self.confirmations,
            stale_applications=delivery.missing,
        )

    def _get_cache_warming_user(self, host: str) -> object:
        database = self.inventory[host].get("cache_warm_database")
        return database.get("user") if isinstance(database, dict) else None
