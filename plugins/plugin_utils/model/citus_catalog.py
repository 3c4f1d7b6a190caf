"""The additional users and the extensions of a Citus node's database."""

from ...module_utils.citus import catalog
from ...module_utils.citus.roles import compute_scram_hash
from ..citus.catalog import apply_user_defaults
from ..citus.schema import format_package_name
from .citus_cluster import OBSERVED, ClusterModel


class CatalogModel(ClusterModel):
    @property
    def users(self):
        return apply_user_defaults(self["citus_users"], self["citus_client_networks"])

    @property
    def present_users(self):
        """The entries of citus_users that are not marked absent, as [{name, networks}]."""
        return [{key: user[key] for key in ("name", "networks")} for user in self.users if user["state"] == "present"]

    @property
    def extensions(self):
        """The extensions as {name, package}. `package` is "" for an extension that comes with PostgreSQL."""
        versions = self["postgresql_version"], self["citus_version"]
        return [
            {"name": each["name"], "package": format_package_name(each.get("package", ""), *versions)}
            for each in self["citus_extensions"] or []
        ]

    def build_inspection_args(self):
        """Return the observe module's `catalog` option, which lists the PostgreSQL users and extensions to inspect.

        The result includes passwords. It is {} if the inventory declares no users or extensions.
        """
        if not (self.is_present and (self.users or self.extensions)):
            return {}
        return {
            "database": self["citus_database"],
            "port": self["citus_port"],
            "owner": self["citus_user"],
            "users": [{key: user[key] for key in ("name", "password", "access", "state")} for user in self.users],
            "extensions": self.extensions,
        }

    def plan_changes(self):
        """Return the pending changes to PostgreSQL users, privileges and extensions, with the task arguments for them.

        The changes come from the last inspection of this node. A standby has none.
        """
        is_writable = self.is_present and self.is_primary
        report = self.get_registered_result(OBSERVED).get("catalog") if is_writable else None
        changes = report["changes"] if report else {}
        return {
            **changes,
            "steps": catalog.describe_changes(changes) if changes else [],
            "groups": {user["name"]: catalog.ACCESS_ROLES[user["access"]] for user in self.users},
            # Regardless of the inspection, because a run can create tables and views on a worker.
            "needs_grants": is_writable and bool(self.present_users),
            "grant_statements": catalog.build_grant_statements(self["citus_user"]),
        }

    def hash_passwords(self):
        """Return {user: SCRAM hash of the password}.

        Tasks send hashes because a plaintext password would appear in pg_stat_activity and pg_stat_statements.
        """
        return {user["name"]: compute_scram_hash(user["password"]) for user in self.users if user["state"] == "present"}
