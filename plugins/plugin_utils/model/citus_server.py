"""The PostgreSQL server of a Citus node: its files, its certificate, and the steps that a run must take."""

import ipaddress
from functools import cached_property

from ...module_utils.citus.patroni.observe import format_unit_name
from ...module_utils.citus.restore import journal
from ...module_utils.citus.server.settings import compute_patroni_parameters
from ..citus import groups, pending_changes
from ..citus.node import LAYERS
from ..citus.variables import is_private_directory
from ..common import certificates, external_certificates
from . import citus_package
from .base import build_file_spec
from .citus_backup import BackupModel
from .citus_catalog import CatalogModel
from .citus_cluster import CHECK, COMMON_NAME, SOCKET_DIR, ClusterModel
from .citus_pgbouncer import PgBouncerModel

TLS_DIR = "/etc/ssl/cistern-citus"
HOST_CA = f"{TLS_DIR}/ca.crt"
RENEWAL_DAYS = 30
# The columns of pg_hba.conf, with the defaults for a rule of citus_hba.
HBA_RULE = {"type": "hostssl", "database": "all", "user": None, "address": "", "method": "scram-sha-256", "options": ""}


def format_pg_hba_address(address):
    """Format an address for pg_hba.conf: an IP address becomes a /32 or /128 network; a host name is unchanged."""
    try:
        return str(ipaddress.ip_network(address))
    except ValueError:
        return address


def format_hba_rule(rule, roles):
    """Format one entry of citus_hba as a pg_hba.conf line.

    `roles` lists the application's two PostgreSQL login roles. If the entry names the first role, the line also allows
    the second, so that the rule still applies after a password rotation.
    """
    users = str(rule["user"]).split(",")
    user = ",".join([*users, *(roles[1:] if roles[0] in users else [])])
    return "   ".join(str(value) for value in {**HBA_RULE, **rule, "user": user}.values() if value not in ("", None))


def format_host_and_port(address, port):
    return f"[{address}]:{port}" if ":" in str(address) else f"{address}:{port}"


def _deduplicate_names(names):
    """Return the names without case-insensitive duplicates, keeping the first of each."""
    spellings: dict = {}
    for name in names:
        spellings.setdefault(str(name).lower(), name)
    return list(spellings.values())


class ServerModel(ClusterModel):
    def __init__(self, variables):
        super().__init__(variables)
        self.backup, self.packages = BackupModel(variables), citus_package.PackageModel(variables)
        self.catalog = CatalogModel(variables)
        self.pgbouncer = PgBouncerModel(variables)

    @property
    def observers(self):
        """The database roles of local services that read statistics. They use peer authentication."""
        return ["cistern-exporter"] if self.is_monitored else []

    @property
    def mapped_roles(self):
        """The database roles as which a node may log in to other nodes with its certificate (pg_ident.conf)."""
        rules = sorted(self["citus_hba"] or [], key=lambda rule: "method" in rule)
        users = [rule["user"] for rule in rules if rule.get("method") != "reject"]
        users += [user["name"] for user in self.catalog.present_users]
        return _deduplicate_names(name for name in ("postgres", *self.check["roles"], *users) if name != "all")

    @property
    def start_file(self):
        """The file specification of Debian's start.conf, which controls whether PostgreSQL starts at boot."""
        return self._describe_config_file("start.conf", "0644", is_present=self.is_present)

    def describe_hba_file(self, is_restoring=False):
        """Return the file specification of pg_hba.conf.

        It admits every Citus node in the inventory, including nodes marked for removal.
        """
        return self._describe_config_file(
            "pg_hba.conf",
            "0640",
            observers=self.observers,
            node_networks=[format_pg_hba_address(node["address"]) for node in self.nodes],
            mapped_roles=self.mapped_roles,
            application_roles=self.check["roles"],
            rules=[format_hba_rule(rule, self.check["roles"]) for rule in self["citus_hba"] or []],
            users=self.catalog.present_users,
            has_standbys=self.has_ha,
            is_restoring=is_restoring,
        )

    def _describe_config_file(self, name, mode, **values):
        path = f"/etc/postgresql/{self['postgresql_version']}/{self['citus_cluster']}/{name}"
        return build_file_spec(path, mode, "postgres", template=f"etc/postgresql/cluster/{name}.j2", vars=values)

    def _list_config_file_specs(self):
        quoted_names = [
            name if name == COMMON_NAME else '"' + str(name).replace('"', '""') + '"' for name in self.common_names
        ]
        return [
            build_file_spec(HOST_CA, content=self.tls["ca_content"]),
            self.start_file,
            self.describe_hba_file(),
            self._describe_config_file(
                "pg_ident.conf", "0640", common_names=quoted_names, mapped_roles=self.mapped_roles
            ),
            build_file_spec(
                f"/etc/needrestart/conf.d/cistern-citus-{self['citus_cluster']}.conf",
                template="etc/needrestart/conf.d/cistern-citus.conf.j2",
                vars={"has_patroni": self.has_ha},
                absent=not self.is_enabled("citus_package_hold"),
            ),
            build_file_spec(
                f"/etc/systemd/system/{self.unit}.d/cistern.conf",
                template="etc/systemd/system/postgresql@.service.d/cistern.conf.j2",
            ),
            *self.backup.list_wal_archiving_config_files(),
            *(self._list_patroni_file_specs() if self.has_ha else []),
        ]

    @property
    def writable_paths(self):
        """The paths outside the data directory that PostgreSQL and its archive_command write."""
        settings = {str(name).lower(): value for layer in LAYERS for name, value in (self[layer] or {}).items()}
        sockets = str(settings.get("unix_socket_directories")).split(",")
        configured = [each.strip(' "') for each in (*sockets, str(settings.get("log_directory")))]
        return [
            SOCKET_DIR,
            "/var/log/postgresql",
            *(path for path in configured if path.startswith("/") and not is_private_directory(path)),
            *self.backup.writable_paths,
            *self["citus_writable_paths"],
        ]

    @property
    def etcd_endpoints(self):
        """The client endpoints of etcd, as host:port."""
        members = (self.inventory[host] for host in self.groups["citus_etcd"])
        own = (format_host_and_port(each["etcd_address"], each["etcd_client_port"]) for each in members)
        return [*(self["citus_etcd_endpoints"] or own)]

    @property
    def group_count(self):
        return sum(node["state"] == "present" for node in self.primaries)

    @cached_property
    def patroni(self):
        """The node's Patroni service, as the `patroni` option of the citus_server module."""
        size = {"nodes": self.group_count, "clients": int(self["citus_max_client_connections"])}
        parameters = compute_patroni_parameters(size, [self[layer] or {} for layer in LAYERS])
        observed = (self.get_observed_node_state(host).get("member", {}) for host in self.play_hosts)
        return {
            "unit": format_unit_name(self["postgresql_version"], self["citus_cluster"]),
            "config": f"/etc/patroni/{self['postgresql_version']}-{self['citus_cluster']}.yml",
            "scope": str(self["citus_patroni_scope"]),
            "group": self.members[0]["group"],
            "port": int(self["citus_patroni_port"]),
            "settings": {
                **groups.merge_patroni_config(self["citus_patroni_config"]),
                # Patroni would drop replication slots that it did not create, such as those for change data capture.
                "ignore_slots": [{"type": "logical"}],
                "postgresql": {"use_pg_rewind": True, "parameters": parameters},
            },
            "hosts": [node["host"] for node in self.nodes],
            "members": [node["host"] for node in self.members if node["state"] == "present"],
            "is_primary": self.is_primary,
            "is_moving_shards": any(member.get("is_moving_shards") for member in observed),
        }

    def _list_patroni_file_specs(self):
        patroni, address = self.patroni, self["citus_address"]
        values = {
            **{key: patroni[key] for key in ("scope", "group", "settings")},
            "tls": {key: self.tls[key] for key in ("ca", "certificate", "key")},
            "etcd_endpoints": self.etcd_endpoints,
            "endpoint": format_host_and_port(address, self["citus_port"]),
            "api_endpoint": format_host_and_port(address, patroni["port"]),
            "listen": f"{','.join(map(str, self['citus_bind']))}:{self['citus_port']}",
            "node_addresses": list(dict.fromkeys(node["address"] for node in self.nodes)),
        }
        return [
            build_file_spec(patroni["config"], template="etc/patroni/cluster.yml.j2", vars=values),
            build_file_spec(
                f"/etc/systemd/system/{patroni['unit']}.d/cistern.conf",
                template="etc/systemd/system/patroni@.service.d/cistern.conf.j2",
            ),
        ]

    def _needs_certificate(self, host):
        return bool(self.get_observed_node_state(host).get("tls", {}).get("why"))

    @cached_property
    def tls(self):
        """The node's certificate paths, names and trusted CAs, as the `tls` option of the citus_server module."""
        directory = self["citus_ca_dir"]
        authority = certificates.read_signing_ca(directory, self["citus_ca_certificate"])
        external = external_certificates.read_certificate(directory, self.host)
        # Unless this node needs a certificate, the register belongs to another service on the host.
        signed = self.get_registered_result("__certificates_signed") if self._needs_certificate(self.host) else {}
        return {
            "ca": HOST_CA,
            "certificate": f"{TLS_DIR}/node.crt",
            "key": f"{TLS_DIR}/node.key",
            "ca_content": authority + certificates.read_trusted_cas(directory),
            "authority": authority,
            "names": _deduplicate_names([self["citus_address"], *self["citus_certificate_names"]]),
            "rotate": self.is_enabled("citus_rotate_certificates"),
            "days_left": RENEWAL_DAYS,
            "issued": bool(external),
            "certificate_content": external or signed.get("certificate", ""),
        }

    def build_citus_server_args(self):
        """Return the citus_server module arguments that all tasks for this node share. They include passwords."""
        return {
            "host": self.host,
            "confirm": self.confirmations,
            "version": self["postgresql_version"],
            "cluster": self["citus_cluster"],
            "data_dir": self["citus_data_dir"],
            "port": self["citus_port"],
            "address": self["citus_address"],
            "addresses": self["citus_bind"],
            "nodes": self.group_count,
            "clients": self["citus_max_client_connections"],
            "layers": [self[layer] for layer in LAYERS],
            "conf": self._describe_config_file("conf.d/50-cistern.conf", "0644"),
            "files": self._list_config_file_specs(),
            "archive_command": self.backup.archive_command,
            "writable_paths": self.writable_paths,
            "tls": self.tls,
            "database": {"name": self["citus_database"], "roles": self.check["roles"]},
            "password": self["citus_password"],
            "packages": [*self.packages.apt["packages"], f"{self.packages.citus_prefix}*"],
            "patroni": self.patroni if self.has_ha else None,
        }

    def build_pgbouncer_args(self):
        return self.pgbouncer.build_systemd_units_args(self.tls)

    def build_host_inspection_options(self):
        """Return the observe action's options for inspecting this node.

        Return {} if the host is not a node or citus_check did not run.
        """
        if all(node["host"] != self.host for node in self.get_registered_result(CHECK).get("nodes", [])):
            return {}
        start_file = self.start_file["path"]
        request = {
            "node": {
                **self.build_citus_server_args(),
                "claims": self.check["claims"].get(self.host, {}),
                "other_files": [
                    citus_package.SOURCES_FILE,
                    citus_package.CREATECLUSTER_FILE,
                    start_file,
                    f"{self.backup_state_dir}/{journal.CLOSED}",
                ],
            },
            "needs_changes": {
                "node": {
                    "state": "present" if self.is_present else "absent",
                    "start_file": start_file,
                    "apt": self.packages.apt,
                    "role": self["citus_user"],
                    "observers": self.observers,
                    "backup": "" if self.is_backed_up else self.backup_unit,
                    "pgbouncer": "" if self.pgbouncer.is_wanted else self.pgbouncer.service,
                }
            },
        }
        if self.has_ha:
            # The primaries are not known yet. citus_check ignores the refusals that do not apply to a standby.
            request["node"]["patroni"] = {**self.patroni, "is_primary": True}
        if self.members[0]["is_coordinator"] and self.is_present:
            request["cluster"] = self.build_cluster_args()
            if tables := self["citus_tables"]:
                request["tables"] = {"database": self["citus_database"], "port": self["citus_port"], "tables": tables}
        if catalog := self.catalog.build_inspection_args():
            request["catalog"] = catalog
        if self.pgbouncer.is_wanted:
            request["pgbouncer"] = self.build_pgbouncer_args()
        if self.is_backed_up:
            request["node_backup"] = self.backup.build_systemd_units_args()
        return request

    def plan_provisioning_steps(self):
        """Return which provisioning steps this Citus node needs, and their arguments.

        `restarts` lists the hosts to restart, and is the same on all nodes.
        """
        report, is_present, roles = self.report, self.is_present, self.list_application_database_role_states()
        configured = {host: self.get_registered_result("__citus_configured", host) for host in self.play_hosts}
        pending = [host for host in self.rolling_order if configured[host].get("pending")]
        # These standbys can restart with lower limits only after their primaries have.
        lowered = [
            node["host"]
            for primary, members in zip(self.primaries, self.node_groups)
            for node in members
            if configured.get(primary["host"], {}).get("lowers_limits")
            and node["host"] != primary["host"]
            and node["host"] in configured
            and node["state"] == "present"
        ]
        return {
            "needs_packages": is_present
            and pending_changes.has_package_drift(report["facts"]["packages"], self.packages.apt),
            "needs_configuration": is_present and (report["differs"] or self._needs_certificate(self.host)),
            "needs_patroni": is_present and self.has_ha and not report["member"]["is_managed"],
            "may_have_new_primaries": any(result.get("changed") for result in configured.values()) or bool(pending),
            "needs_database": is_present
            and self.is_primary
            and pending_changes.has_database_drift(report["database"], self["citus_user"], self.observers),
            "needs_backup_units": self.is_backed_up
            or pending_changes.has_backup_services_installed(report, self.backup_unit),
            "needs_pgbouncer": self.pgbouncer.needs_tasks,
            "needs_stop": not is_present and self.start_file["path"] in report["facts"]["files"],
            "needs_revert": self.host in pending and any(result.get("failed") for result in configured.values()),
            "restarts": [*pending, *lowered] if self["citus_restart_policy"] == "rolling" else [],
            "role": roles[0]["name"] if roles else self["citus_user"],
            "observers": self.observers,
            "start_file": self.start_file,
        }

    def plan_certificates(self):
        """Return which certificate steps this node needs, and the variables for the certificates role."""
        tls, applies = self.tls, not self["ansible_check_mode"]
        any_needs = applies and any(map(self._needs_certificate, self.play_hosts))
        needs = applies and self.is_present and self._needs_certificate(self.host)
        # Peers must accept an externally issued name before a node presents it.
        has_new_names = any_needs and bool(self.check["names"])
        return {
            "needs_authority": any_needs and not tls["authority"],
            "needs_trust": bool(tls["authority"]) and (not self.report["tls"]["trusts"] or has_new_names),
            "needs_issued_key": needs and tls["issued"],
            "needs_signature": needs and not tls["issued"],
            "authority": {**certificates.read_ca_settings(self.variables, "citus"), "name": "CA of the Citus nodes"},
            "server": {
                "key": tls["key"],
                "names": tls["names"],
                "owner": "postgres",
                "common_name": COMMON_NAME,
                "days": self["citus_certificate_days"],
            },
        }
