"""The models of citus_restore.yml and citus_rotate.yml."""

from functools import cached_property

from ...module_utils.citus.restore.contract import are_client_connections_allowed
from ...module_utils.host.codes import add_context_to_message
from ..app_env.delivery import check_env_files_are_deployed
from ..citus import backup, restore
from .citus_backup import BackupModel
from .citus_cluster import ClusterModel
from .citus_server import ServerModel

RESTORE_OBSERVED = "__citus_restore_observed"
RESTORE_PHASES = (
    "__citus_restore_fetched",
    "__citus_restore_closed",
    "__citus_restore_replaced",
    "__citus_restore_proven",
)
# The restore services mount citus_restore_backup here, in their private /tmp.
SOURCE_PATHS = {
    "lock_dir": "/tmp/source/lock",
    "ssh_key": "/tmp/source/ssh-key",
    "known_hosts": "/tmp/source/known-hosts",
}
DEFAULT_GRACE_SECONDS = 300


class RestoreModel(ClusterModel):
    @property
    def source(self):
        """The repository settings in citus_restore_backup, or {} if the restore uses this cluster's own repository."""
        return self.variables.get("citus_restore_backup") or {}

    @cached_property
    def observations(self):
        """Return {host: the backups, restore progress and disk space that the Citus node reported}.

        Every node is queried, because each may have its own local backup repository.
        """
        return {host: self.get_registered_result(RESTORE_OBSERVED, host) for host in self.present_hosts}

    @cached_property
    def targets(self):
        """The hosts that restore the backup, one for each Citus group, coordinator first.

        Each is the group's primary, unless another node of the group has an unfinished restore.
        """
        unfinished = [
            host
            for host, result in self.observations.items()
            if not are_client_connections_allowed(result.get("journal", {}))
        ]
        return [
            next((node["host"] for node in members if node["host"] in unfinished), primary["host"])
            for primary, members in zip(self.primaries, self.node_groups)
            if primary["state"] == "present"
        ]

    @property
    def journals(self):
        """Return {host: journal}, the progress of an unfinished restore that each Citus node has saved."""
        return {host: self.observations[host]["journal"] for host in self.targets}

    @property
    def repository(self):
        """The restore points, backups and free disk space of the Citus nodes, for restore.plan_cluster_restore()."""
        results = [self.observations[host] for host in self.targets]
        return {
            "points": results[0]["points"],
            "repository_error": "; ".join(
                dict.fromkeys(result["repository_error"] for result in results if result["repository_error"])
            ),
            "disks": {host: result["disk"] for host, result in self.observations.items()},
            "backups": {stanza: backups for result in results for stanza, backups in result["backups"].items()},
        }

    def check_restore_prerequisites(self):
        """Return the reasons why the restore cannot start."""
        database, errors = self["citus_database"], []
        if self.variables.get("cistern_target") != database:
            errors.append(f"[RESTORE_TARGET_INVALID] cistern_target: must be the cluster's database, {database}")
        if not self["citus_backup"]:
            errors.append("[BACKUP_NOT_CONFIGURED] citus_backup: must be set, because it installs the restore programs")
        if self.has_nodes_excluded_by_limit:
            errors.append("[RESTORE_LIMIT_NOT_ALLOWED] --limit: a restore must include all nodes. Remove --limit")
        if self.source and (missing := [key for key in ("repository", "password") if key not in self.source]):
            errors.append(f"[VAR_MISSING] citus_restore_backup: has no `{'` and no `'.join(missing)}` key")
        if self.has_ha and self.variables.get("citus_restore_to"):
            errors += self._check_high_availability_prerequisites()
        return errors

    def _check_high_availability_prerequisites(self):
        if self["citus_restore_to"] == restore.PREVIOUS:
            # Patroni would promote the previous data to a timeline that the restored data has already archived.
            yield (
                "[RESTORE_PREVIOUS_UNSUPPORTED] citus_restore_to: previous is not supported with citus_ha. Select a "
                "restore point from before the last restore instead"
            )
        if absent := [node["host"] for node in self.nodes if node["state"] != "present"]:
            yield (
                f"[RESTORE_MEMBER_ABSENT] citus_node_state: is absent for {', '.join(absent)}, so the restore would "
                "skip that host, and Patroni could promote it with its old data. Stop Patroni there, and delete the "
                "host from the inventory"
            )
        if self["citus_restart_policy"] != "rolling":
            yield (
                "[CITUS_HA_NEEDS_RESTART] citus_restart_policy: must allow restarts, because each restored server "
                "restarts when Patroni takes it over. Rerun with -e citus_restart_policy=rolling"
            )

    def build_citus_restore_args(self):
        """Return the citus_restore module arguments that are the same in every restore phase. They contain secrets."""
        server, plan = ServerModel(self.variables), {}
        if self.get_registered_result(RESTORE_OBSERVED):
            plan = {**self._plan_restore()["nodes"].get(self.host, {}), "role": self._find_application_database_role()}
            plan.update({"has_ha": True} if self.has_ha else {})
        return {
            "node": {
                "version": self["postgresql_version"],
                "cluster": self["citus_cluster"],
                "data_dir": self["citus_data_dir"],
                "port": int(self["citus_port"]),
                "database": self["citus_database"],
                "roles": self.check["roles"],
            },
            "password": self["citus_password"],
            "unit": self.backup_unit,
            "state": self.backup_state_dir,
            "source": self._render_source_repository_config(server.backup.paths) if self.source else {},
            "plan": plan,
            "hba": {"open": server.describe_hba_file(), "closed": server.describe_hba_file(is_restoring=True)},
        }

    def describe_restore_status(self):
        """Return the status of the Citus restore, as {errors, has_previous_data, problems, is_target, verifies}.

        * errors: the reasons why the restore cannot start.
        * problems: the failures during the restore, which cause a rollback.
        * is_target: whether this host restores the data of its Citus group.
        * verifies: whether this host restores the coordinator's data, and therefore verifies the restored cluster.

        If citus_restore_to is unset, return {points: the available restore points} instead.
        """
        if not self.variables.get("citus_restore_to"):
            return {"points": restore.format_restore_points(self.repository)}
        problems = [
            add_context_to_message(host, problem)
            for register in RESTORE_PHASES
            for host in self.present_hosts
            if (problem := self.get_registered_result(register, host).get("problem"))
        ]
        is_target = self.host in self.targets
        return {
            "errors": self._plan_restore()["errors"],
            "has_previous_data": is_target and are_client_connections_allowed(self.journals[self.host]),
            "problems": [*problems, *self._find_failovers_during_backup_download()],
            "is_target": is_target,
            "verifies": self.host == self.targets[0],
        }

    def _find_failovers_during_backup_download(self):
        hosts = self.present_hosts if self.has_ha else []
        fetched = [host for host in hosts if "problem" in self.get_registered_result(RESTORE_PHASES[0], host)]
        return [
            f"[RESTORE_PRIMARY_CHANGED] {host} became a primary while the backup was fetched; rerun the restore"
            for host in self.targets
            if fetched and host not in fetched
        ]

    def _plan_restore(self):
        stanzas = BackupModel(self.variables).stanzas
        coordinator, *workers = selected = [next(n for n in stanzas if n["host"] == host) for host in self.targets]
        for node in selected if self.has_ha else ():
            node["standbys"] = [each["host"] for each in stanzas if each["group"] == node["group"] and each is not node]
        nodes = [*({**node, "is_coordinator": False} for node in workers), {**coordinator, "is_coordinator": True}]
        target, source = self["citus_restore_to"], self.variables.get("citus_restore_source", "")
        database = self["citus_database"]
        return restore.plan_cluster_restore(
            target, self.repository, nodes, self.journals, source, database, self.confirmations
        )

    def _find_application_database_role(self):
        """Return the PostgreSQL role that the application logged in as before the restore.

        The name comes from the servers, or from the saved progress of an interrupted restore.
        """
        results = [self.get_registered_result("__citus_role_before", host) for host in self.present_hosts]
        return next((result["role"] for result in (*results, *self.journals.values()) if result.get("role")), "")

    def _render_source_repository_config(self, paths):
        """Return the pgBackRest configuration, SSH key and known_hosts for restoring another cluster's backup.

        An unset key or known_hosts file is returned as "", without a trailing newline. Otherwise Ansible would treat
        the newline as a secret and mask every newline in its output.
        """
        key, known_hosts = self.source.get("ssh_key"), self.source.get("known_hosts")
        return {
            "conf": backup.render_pgbackrest_config({**self.source, "keep": {}}, {**paths, **SOURCE_PATHS}),
            "ssh-key": f"{key}\n" if key else "",
            "known-hosts": f"{known_hosts}\n" if known_hosts else "",
        }


class RotationModel(ClusterModel):
    def check_password_rotation_prerequisites(self):
        """Return the reason why the password cannot be rotated now, or ""."""
        roles = self.list_application_database_role_states()
        if self.has_nodes_excluded_by_limit:
            return "[CITUS_ROTATION_LIMIT_PARTIAL] --limit: a password rotation must include all nodes. Remove --limit"
        if not roles:
            return (
                f"[CITUS_ROLE_MISSING] The PostgreSQL role {self['citus_user']} does not exist yet. Run "
                "playbooks/citus.yml"
            )
        if all(role["whole"] for role in roles):
            return (
                f"[CITUS_PASSWORD_UNCHANGED] citus_password: {self['citus_database']} already accepts only this "
                "password, so there is nothing to rotate. Set citus_password to the new password first"
            )
        if not roles[0]["next"]:
            return (
                "[CITUS_ROTATION_IN_PROGRESS] An earlier password rotation has not finished, and citus_password has "
                "changed since. Set citus_password back to the new password of that rotation and rerun"
            )
        if hosts := [
            host for host in self.groups["redis"] if self._get_cache_warming_database_user(host) in self.check["roles"]
        ]:
            return (
                "[CITUS_ROTATION_ROLE_SHARED] cache_warm_database: uses the application's PostgreSQL role, whose name "
                "changes with each password rotation. Use a separate role for cache warming; see docs/cache-warm.md "
                f"[{', '.join(hosts)}]"
            )
        return ""

    def plan_password_rotation(self):
        """Return the plan for rotating the application's PostgreSQL password.

        The result has these keys:

        * next_role: the login role that receives the new password.
        * seconds: the grace period, during which the old password stays valid.
        * is_timed: whether the operator set the grace period with citus_rotate_grace_seconds.
        * ends_early: whether the grace period ends as soon as no client uses the old password.
        * stale_applications: the application hosts that did not receive their .env file in this run.
        * common_names: the common names in the Citus nodes' certificates.
        """
        seconds, delivery = (
            self.variables.get("citus_rotate_grace_seconds"),
            check_env_files_are_deployed(self.inventory),
        )
        is_timed = seconds not in (None, "")
        return {
            "next_role": self.list_application_database_role_states()[0]["next"],
            "common_names": self.common_names,
            "seconds": int(seconds) if is_timed else DEFAULT_GRACE_SECONDS,
            "is_timed": is_timed,
            "ends_early": not is_timed and delivery["restarted"],
            "stale_applications": delivery["missing"],
        }

    def _get_cache_warming_database_user(self, host):
        database = self.inventory[host].get("cache_warm_database")
        return database.get("user") if isinstance(database, dict) else None
