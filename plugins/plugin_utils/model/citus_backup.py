"""The pgBackRest configuration of a Citus node, and the services and timers that run module_utils/backup."""

import posixpath
import re
from functools import cached_property

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils.citus.patroni.observe import format_unit_name
from ..citus import backup
from .base import (
    build_file_spec,
    build_python_package_file_specs,
    get_python_package_install_directory,
    list_installed_python_module_globs,
)
from .citus_cluster import SOCKET_DIR, ClusterModel, get_node_endpoint

DEFAULTS = {
    "full": "weekly",
    "differential": "daily",
    "restore_point": "hourly",
    "verify": "weekly",
    "keep": {"full": 4},
    "ssh_key": "",
    "known_hosts": "",
    "pause_workers": False,
    "options": {},
}
HEADER = "# Written by Cistern from citus_backup. To change it, edit that variable and run playbooks/citus.yml.\n"
PROGRAM_DIR = get_python_package_install_directory("backup")
UNIT_DIR = "/etc/systemd/system"
# The textfile directory of the packaged node exporter.
METRICS_DIR = "/var/lib/prometheus/node-exporter"


def format_pgbackrest_stanza_name(host):
    """Return a node's pgBackRest stanza name: its inventory name, with unsupported characters replaced."""
    return re.sub(r"[^A-Za-z0-9._-]", "-", host)


class BackupModel(ClusterModel):
    """The desired state of a Citus node's pgBackRest configuration, backup services and timers.

    Without citus_backup, and on a node that is leaving, the files and units are marked absent.
    """

    @cached_property
    def settings(self):
        return {**DEFAULTS, **(self["citus_backup"] or {})}

    @property
    def stanzas(self):
        """Return {host, address, port, stanza} for each Citus node that is not being removed, coordinator first.

        With high availability, this includes the standbys, and each entry also has its `group`.
        """
        return [
            {
                **get_node_endpoint(node),
                "stanza": self._format_stanza_name(node),
                **({"group": node["group"]} if self.has_ha else {}),
            }
            for node in self.present_nodes
        ]

    @property
    def stanza(self):
        return self._format_stanza_name(self.members[0] if self.has_ha else {"host": self.host})

    def _format_stanza_name(self, node):
        """Return a node's pgBackRest stanza name.

        With high availability, a primary and its standbys share one stanza. It is named after their Citus group, so
        that the name stays valid when a host is replaced.
        """
        name = f"{self['citus_patroni_scope']}-group{node['group']}" if self.has_ha else node["host"]
        return format_pgbackrest_stanza_name(name)

    @property
    def may_coordinate(self):
        """Whether this node is the coordinator or one of its standbys.

        The current primary is ignored on purpose, so that a failover does not change the backup configuration files.
        """
        return any(node["host"] == self.host for node in self.node_groups[0])

    @property
    def config_path(self):
        return self._format_pgbackrest_file_path("conf")

    @property
    def paths(self):
        """This node's stanza, port and paths for pgBackRest; see backup.render_pgbackrest_config()."""
        return {
            "stanza": self.stanza,
            "data_dir": self["citus_data_dir"],
            "port": self["citus_port"],
            "socket_dir": SOCKET_DIR,
            "lock_dir": f"{self.backup_state_dir}/pgbackrest",
            "ssh_key": self._format_pgbackrest_file_path("ssh-key"),
            "known_hosts": self._format_pgbackrest_file_path("known-hosts"),
        }

    @property
    def archive_command(self):
        command = f"pgbackrest --config={self.config_path} --stanza={self.stanza} archive-push %p"
        return command if self.is_backed_up else ""

    @property
    def spool_dir(self):
        return (self.settings["options"] or {}).get("spool-path", "/var/spool/pgbackrest")

    @property
    def writable_paths(self):
        """The directories that archive_command writes. It uses the lock and spool directories with archive-async."""
        if not self.is_backed_up:
            return []
        repository = backup.describe_repository(self.settings)["directory"]
        return [self.paths["lock_dir"], self.spool_dir, *([repository] if repository else [])]

    def list_wal_archiving_config_files(self):
        """Return the file specifications that WAL archiving needs: pgBackRest configuration, SSH files, directories."""
        config = key = known_hosts = ""
        directories = []
        if self.is_backed_up:
            # The server's sandbox allows only the directories that exist when it starts.
            private = (self.backup_state_dir, self.paths["lock_dir"])
            directories = [build_file_spec(path, "0700", "postgres") for path in private]
            if repository := backup.describe_repository(self.settings)["directory"]:
                directories.append(build_file_spec(repository, "0750", "postgres"))
            config = HEADER + backup.render_pgbackrest_config(self.settings, self.paths)
            key, known_hosts = (self.settings[name] or "" for name in ("ssh_key", "known_hosts"))
        return [
            build_file_spec(self.config_path, "0640", group="postgres", content=config, secret=True, absent=not config),
            build_file_spec(
                self.paths["ssh_key"], "0600", "postgres", content=f"{key.strip()}\n", secret=True, absent=not key
            ),
            build_file_spec(self.paths["known_hosts"], content=f"{known_hosts.strip()}\n", absent=not known_hosts),
            *directories,
        ]

    def build_systemd_units_args(self):
        """Return the systemd_units arguments that install or remove the backup services and timers."""
        is_absent, files, checks = not self.is_backed_up, self._list_service_files(), []
        # This unit comes first, so that no timer starts if the stanza cannot be created.
        units = [{"name": f"{self.backup_unit}-stanza.service", "files": [self.config_path], "absent": is_absent}]
        for operation, description, calendar in self._list_timers():
            name, is_unused = f"{self.backup_unit}@{operation}.timer", is_absent or not calendar
            path, values = f"{UNIT_DIR}/{name}", {"description": description, "calendar": calendar}
            template = "etc/systemd/system/cistern-citus-backup@.timer.j2"
            files.append(build_file_spec(path, template=template, vars=values, absent=is_unused))
            units.append({"name": name, "files": [path], "absent": is_unused})
            if not is_unused:
                checks.append({"command": ["systemd-analyze", "calendar", calendar], "files": [path]})
        if self.is_backed_up:
            files += build_python_package_file_specs(PROGRAM_DIR, "backup")
        sweep = [] if is_absent else list_installed_python_module_globs(PROGRAM_DIR)
        return {
            "files": [*files, *self._list_metrics_files()],
            "units": units,
            "remove_unlisted": sweep,
            "checks": checks,
        }

    def check_backup_prerequisites(self):
        """Return the reason why citus_backup.yml cannot run, or ""."""
        if not self["citus_backup"]:
            return "[BACKUP_NOT_CONFIGURED] citus_backup: is not set. Set it for all nodes and run playbooks/citus.yml"
        if not re.match(r"[A-Za-z0-9._-]{0,63}$", str(self.variables.get("citus_backup_restore_point") or "")):
            return (
                "[BACKUP_POINT_NAME_INVALID] citus_backup_restore_point: "
                "must have at most 63 letters, digits, dots, hyphens and underscores"
            )
        if self.variables.get("cistern_target") != self["citus_database"]:
            return f"[BACKUP_TARGET_INVALID] cistern_target: must be the cluster's database, {self['citus_database']}"
        return ""

    def _format_pgbackrest_file_path(self, extension):
        return f"/etc/pgbackrest/cistern-{self['citus_cluster']}.{extension}"

    @property
    def _metrics_path(self):
        return f"{METRICS_DIR}/{self.backup_unit}.prom"

    def _list_timers(self):
        """Return (operation, description, OnCalendar schedule) for each backup timer.

        The schedule is empty if this node does not run the operation.
        """
        return [
            ("full", "Take a full backup", self.settings["full"]),
            ("differential", "Take a differential backup", self.settings["differential"]),
            ("check", "Check that WAL is archived to the repository", "hourly"),
            ("point", "Create a restore point", self.settings["restore_point"] if self.may_coordinate else ""),
            ("verify", "Verify the newest backup by a test restore", self.settings["verify"]),
        ]

    def _list_service_files(self):
        job_path = f"/etc/cistern/citus-backup-{self['citus_cluster']}.json"
        patroni_unit = format_unit_name(self["postgresql_version"], self["citus_cluster"])
        service = {
            "server_unit": patroni_unit if self.has_ha else self.unit,
            "job_path": job_path,
            "state_dir": self.backup_state_dir.removeprefix("/var/lib/"),
            "metrics_dir": METRICS_DIR if self.is_monitored else "",
            "repository_dir": backup.describe_repository(self.settings)["directory"] if self.is_backed_up else "",
            "spool_dir": self.spool_dir,
            "data_parent_dir": posixpath.dirname(self["citus_data_dir"].rstrip("/")),
        }
        prefix = f"{UNIT_DIR}/{self.backup_unit}"
        files = [
            (job_path, "etc/cistern/citus-backup.json.j2", {"job": self._build_backup_job_settings()}),
            (f"{prefix}@.service", "etc/systemd/system/cistern-citus-backup@.service.j2", service),
            (f"{prefix}-stanza.service", "etc/systemd/system/cistern-citus-backup-stanza.service.j2", service),
        ]
        return [
            build_file_spec(path, template=template, vars=values, absent=not self.is_backed_up)
            for path, template, values in files
        ]

    def _list_metrics_files(self):
        if not (self.is_backed_up and self.is_monitored):
            return [build_file_spec(self._metrics_path, absent=True)]
        return [
            build_file_spec(
                "/etc/sysusers.d/cistern-citus-backup.conf", template="etc/sysusers.d/cistern-citus-backup.conf.j2"
            ),
            build_file_spec("/etc/tmpfiles.d/cistern-report.conf", template="etc/tmpfiles.d/cistern-report.conf.j2"),
        ]

    def _describe_coordinator_endpoints(self):
        """Return the coordinator's {address, port}.

        With high availability, both values are comma-separated lists for libpq that cover the primary and its standbys.
        """
        if not self.has_ha:
            return {"address": self.coordinator["address"], "port": int(self.coordinator["port"])}
        members = [node for node in self.node_groups[0] if node["state"] == "present"]
        return {key: ",".join(str(node[key]) for node in members) for key in ("address", "port")}

    def _build_backup_job_settings(self):
        """Return the settings that the backup services read from a world-readable JSON file."""
        return {
            "host": self.host,
            "deployment": self["citus_database"],
            "stanza": self.stanza,
            "config": self.config_path,
            "data_dir": self["citus_data_dir"],
            "binaries": f"/usr/lib/postgresql/{self['postgresql_version']}/bin",
            "port": int(self["citus_port"]),
            "coordinates": self.may_coordinate,
            "coordinator": self._describe_coordinator_endpoints(),
            **({"ha": True} if self.has_ha else {}),
            "nodes": self.stanzas,
            "shown": backup.describe_repository(self.settings)["shown"],
            **{key: self.settings[key] for key in ("full", "differential", "restore_point", "verify", "keep")},
            "pause_workers": boolean(self.settings["pause_workers"], strict=False),
            "metrics": self._metrics_path if self.is_monitored else "",
        }
