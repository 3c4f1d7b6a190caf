"""The PgBouncer service of a coordinator member."""

from ..citus import pending_changes
from .base import build_file_spec
from .citus_cluster import SOCKET_DIR, ClusterModel


class PgBouncerModel(ClusterModel):
    """On a node that runs no PgBouncer, the files and the unit are marked absent."""

    @property
    def is_wanted(self):
        return self.is_enabled("citus_pgbouncer") and self.is_present and self.members[0]["is_coordinator"]

    @property
    def service(self):
        return f"cistern-pgbouncer-{self['citus_cluster']}.service"

    @property
    def needs_tasks(self):
        """Whether this node has a PgBouncer service to configure or to remove."""
        return self.is_wanted or pending_changes.has_unit_installed(self.report, self.service)

    def build_systemd_units_args(self, tls):
        """Return the systemd_units arguments that install or remove PgBouncer. `tls` has the certificate paths."""
        prefix, is_absent = f"/etc/pgbouncer/cistern-{self['citus_cluster']}", not self.is_wanted
        unit, script = f"/etc/systemd/system/{self.service}", f"{prefix}.sh"
        config, hba = f"{prefix}.ini", f"{prefix}-hba.conf"
        values = {
            "config_path": config,
            "hba_path": hba,
            "script_path": script,
            "bin_dir": f"/usr/lib/postgresql/{self['postgresql_version']}/bin",
            "socket_dir": SOCKET_DIR,
            "auth_user": "postgres",
            "addresses": ",".join(map(str, self["citus_bind"])),
            "application_roles": self.check["roles"],
            "tls": {key: tls[key] for key in ("certificate", "key")},
        }
        templates = {
            config: "etc/pgbouncer/cistern.ini.j2",
            hba: "etc/pgbouncer/cistern-hba.conf.j2",
            script: "etc/pgbouncer/cistern.sh.j2",
            unit: "etc/systemd/system/cistern-pgbouncer.service.j2",
        }
        files = [
            build_file_spec(path, template=name, vars=values, absent=is_absent) for path, name in templates.items()
        ]
        if is_absent:
            return {"files": files, "units": [{"name": self.service, "absent": True}]}
        return {
            "packages": ["pgbouncer"],
            "files": files,
            "units": [
                {"name": "pgbouncer.service", "absent": True},
                {"name": self.service, "files": [unit, script], "reloads": [config, hba, tls["certificate"]]},
            ],
        }
