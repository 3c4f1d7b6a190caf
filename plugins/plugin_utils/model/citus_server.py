"""The PostgreSQL server of a Citus node: its files, its Patroni service, and the steps that a run must take."""

from __future__ import annotations

import dataclasses
import ipaddress
from dataclasses import dataclass
from functools import cached_property

from ...module_utils.citus import access
from ...module_utils.citus.access import DATA_ROLES
from ...module_utils.citus.inspection.spec import NodeDrift
from ...module_utils.citus.patroni.spec import (
    PROXY_COMMENT,
    PatroniSettings,
    PatroniSpec,
    Restart,
    format_launcher_path,
)
from ...module_utils.citus.server.settings import build_access_query, compute_patroni_parameters
from ...module_utils.citus.server.spec import Database, ServerSpec
from ...module_utils.host.certificate import Certificate
from ...module_utils.host.endpoint import Endpoint
from ..citus import observation, spec
from ..citus.spec import HbaRule, Patroni
from ..citus.variables import is_private_directory
from ..common.rendering import FileTemplate
from ..common.results import Register
from . import citus_certificates, citus_package, citus_pgbouncer, signing
from .base import build_file_spec, build_needrestart_exclusion
from .citus_backup import BackupModel
from .citus_cluster import ClusterModel

DISCONNECT_FIFO, DISCONNECT_SCRIPT = "/run/cistern-citus-disconnect", "/etc/patroni/cistern-disconnect.sh"
DISCONNECT_FILES = (
    DISCONNECT_SCRIPT,
    "/etc/systemd/system/cistern-citus-disconnect.service",
    "/etc/systemd/system/cistern-citus-disconnect.socket",
)


@dataclass(frozen=True)
class Provisioning:
    """Which provisioning tasks a node needs, and their arguments."""

    needs_packages: bool
    needs_configuration: bool
    needs_patroni: bool
    may_have_new_primaries: bool
    # Whether Patroni already ran all nodes without a problem at the latest inspection, and no node is leaving.
    is_settled: bool
    needs_database: bool
    needs_backup_units: bool
    needs_pgbouncer: bool
    needs_stop: bool
    needs_revert: bool
    # The hosts to restart. The list is the same on all nodes.
    restarts: list[str]
    # The application's login role that is in use.
    role: str
    # The descriptions of the pending changes to roles, as far as the inspection could find them.
    corrections: list[str]
    start_file: FileTemplate


def format_pg_hba_address(address: str) -> str:
    """Format an address for pg_hba.conf: an IP address becomes a /32 or /128 network; a host name is unchanged."""
    try:
        return str(ipaddress.ip_network(address))
    except ValueError:
        return address


def format_hba_rule(rule: HbaRule, node: spec.Node) -> str:
    """Format one entry of citus_hba as a pg_hba.conf line."""
    user = ",".join(node.expand_rule_users(rule))
    return "   ".join(filter(None, (rule.type, rule.database, user, rule.address, rule.method, rule.options)))


class ServerModel(ClusterModel):
    @cached_property
    def backup(self) -> BackupModel:
        return BackupModel(self)

    @cached_property
    def tls(self) -> Certificate:
        return citus_certificates.describe_node_certificate(self)

    @property
    def observers(self) -> list[str]:
        """The database roles of local services that read statistics or logins. They use peer authentication."""
        wanted = {access.EXPORTER: self.is_monitored, access.POOLER: self.node.pgbouncer is not None}
        return [name for name, is_wanted in wanted.items() if is_wanted]

    @property
    def mapped_roles(self) -> list[str]:
        """The database roles as which a node may log in to other nodes with its certificate (pg_ident.conf)."""
        users = [rule.user for rule in self.node.hba if rule.method != "reject"]
        names = ["postgres", *self.node.application_roles, *users, *(user.name for user in self.node.present_users)]
        return signing.deduplicate_names(name for name in names if name != "all")

    @property
    def start_file(self) -> FileTemplate:
        """Debian's start.conf, which controls whether PostgreSQL starts at boot."""
        return self._describe_config_file("start.conf", "0644", is_present=self.is_present)

    def describe_hba_file(self, is_restoring: bool = False) -> FileTemplate:
        """Return pg_hba.conf. It admits every Citus node in the inventory, including nodes marked for removal."""
        return self._describe_config_file(
            "pg_hba.conf",
            "0640",
            observers=self.observers,
            client_networks=self.node.client_networks,
            node_networks=[format_pg_hba_address(node.address) for node in self.nodes],
            mapped_roles=self.mapped_roles,
            # identity.py reads the owner's name from the last rule.
            logins=[DATA_ROLES, self.node.roles],
            rules=[format_hba_rule(rule, self.node) for rule in self.node.hba],
            networks_by_user={user.name: user.networks for user in self.node.present_users},
            has_standbys=self.has_ha,
            is_restoring=is_restoring,
        )

    def _describe_config_file(self, name: str, mode: str, **values: object) -> FileTemplate:
        path = f"{self.node.config_dir}/{name}"
        return build_file_spec(path, mode, "postgres", template=f"etc/postgresql/cluster/{name}.j2", vars=values)

    def _list_files(self) -> list[FileTemplate]:
        node = self.node
        quoted_names = [
            name if name == spec.COMMON_NAME else '"' + name.replace('"', '""') + '"' for name in self.common_names
        ]
        return [
            *(build_file_spec(path, content=content) for path, content in self.tls.bundles.items()),
            self.start_file,
            self.describe_hba_file(),
            self._describe_config_file(
                "pg_ident.conf", "0640", common_names=quoted_names, mapped_roles=self.mapped_roles
            ),
            build_needrestart_exclusion(
                f"citus-{node.cluster}",
                *dict.fromkeys((node.postgresql_unit, node.unit)),
                node.pgbouncer_unit,
                "cistern-citus-backup",
            ),
            build_file_spec(
                f"/etc/systemd/system/{node.postgresql_unit}.d/cistern.conf",
                template="etc/systemd/system/postgresql@.service.d/cistern.conf.j2",
            ),
            *self.backup.list_archiving_files(),
            *(self._list_patroni_files(node.patroni) if node.patroni else []),
        ]

    @property
    def writable_paths(self) -> list[str]:
        """The paths outside the data directory that PostgreSQL and its archive_command write."""
        settings = self.node.settings
        sockets = str(settings.get("unix_socket_directories")).split(",")
        configured = [each.strip(' "') for each in (*sockets, str(settings.get("log_directory")))]
        return [
            spec.SOCKET_DIR,
            "/var/log/postgresql",
            *(path for path in configured if path.startswith("/") and not is_private_directory(path)),
            *self.backup.writable_paths,
            *self.node.writable_paths,
        ]

    @property
    def group_count(self) -> int:
        return sum(node.is_present for node in self.primaries)

    def _build_patroni_settings(self, patroni: Patroni) -> PatroniSettings:
        parameters = compute_patroni_parameters(self.group_count, self.node.max_client_connections, self.node.layers)
        postgresql = dataclasses.replace(patroni.settings.postgresql, parameters=parameters)
        return dataclasses.replace(patroni.settings, postgresql=postgresql)

    def _describe_patroni(self, patroni: Patroni) -> PatroniSpec:
        observed = (self.reports[host].member for host in self.play_hosts if host in self.reports)
        return PatroniSpec(
            unit=self.node.patroni_unit,
            config=self.node.patroni_config_file,
            scope=patroni.scope,
            group=self.node.group or 0,
            port=patroni.port,
            settings=self._build_patroni_settings(patroni),
            hosts=[node.host for node in self.nodes],
            members=[node.host for node in self.members if node.is_present],
            is_primary=self.is_primary,
            is_moving_shards=any(member.is_moving_shards for member in observed if member),
            restart=self._select_restart(),
        )

    def _select_restart(self) -> Restart:
        operation = self.variables.get("__cistern_operation") or ""
        if operation == "citus_upgrade" or (operation == "citus_restart" and self.host in self.list_restart_targets()):
            return "always"
        if operation == "citus_switchover" and self.host == self.variables.get("cistern_target"):
            return "switchover"
        # A rotation also applies the configuration.
        return "if_needed" if self.node.may_restart and operation in ("", "citus_rotate") else "never"

    def _list_patroni_files(self, patroni: Patroni) -> list[FileTemplate]:
        node = self.node
        script = node.patroni_config_file.removesuffix(".yml") + "-promoted.sh"
        launcher = format_launcher_path(node.patroni_config_file)
        has_proxies = self.check.has_proxies and node.is_coordinator
        values = {
            "scope": patroni.scope,
            "group": node.group,
            "settings": self._build_patroni_settings(patroni).build_document(),
            "promotion_script": script,
            "peers": [each.location for each in self.members if each.host != self.host],
            "disconnect_fifo": DISCONNECT_FIFO,
            "disconnect_script": DISCONNECT_SCRIPT,
            "bin_dir": node.bin_dir,
            "socket_dir": spec.SOCKET_DIR,
            "tls": Certificate(self.tls.certificate, self.tls.key, self.tls.ca),
            "client_ca": self.tls.peer_ca,
            "etcd_endpoints": patroni.etcd_endpoints or [member.client_endpoint for member in self.check.etcd_members],
            "endpoint": str(Endpoint(node.address, node.port)),
            "api_endpoint": str(Endpoint(node.address, patroni.port)),
            "listen": f"{','.join(node.bind)}:{node.port}",
            "restore_command": self.backup.restore_command,
            "wal_state_prefix": self.backup.wal_state_prefix,
            "has_proxies": has_proxies,
            "proxy_comment": PROXY_COMMENT,
            "has_anonymous_clients": self.is_monitored or has_proxies,
            "node_addresses": list(dict.fromkeys(each.address for each in self.nodes)),
        }
        return [
            build_file_spec(script, template="etc/patroni/cluster-promoted.sh.j2", vars=values),
            build_file_spec(self.backup.wal_script, template="etc/patroni/cluster-wal.sh.j2"),
            *(build_file_spec(path, template=f"{path[1:]}.j2", vars=values) for path in DISCONNECT_FILES),
            build_file_spec(launcher.rpartition("/")[0], "0755"),
            build_file_spec(launcher, "0755", template="etc/patroni/cluster-start.py.j2"),
            build_file_spec(node.patroni_config_file, template="etc/patroni/cluster.yml.j2", vars=values),
            build_file_spec(
                f"/etc/systemd/system/{node.patroni_unit}.d/cistern.conf",
                template="etc/systemd/system/patroni@.service.d/cistern.conf.j2",
                vars={"launcher": launcher},
            ),
        ]

    def build_server_spec(self) -> ServerSpec:
        """Return the module options that describe this node. They include passwords."""
        node = self.node
        return ServerSpec(
            host=self.host,
            confirm=self.confirmations,
            version=node.postgresql_version,
            cluster=node.cluster,
            data_dir=node.data_dir,
            port=node.port,
            address=node.address,
            addresses=node.bind,
            nodes=self.group_count,
            clients=node.max_client_connections,
            layers=[*([node.pgbouncer.server_settings] if node.pgbouncer else []), *node.layers],
            conf=self._describe_config_file("conf.d/50-cistern.conf", "0644"),
            files=self._list_files(),
            archive_command=self.backup.archive_command,
            repository_dir=self.backup.repository_dir,
            writable_paths=self.writable_paths,
            tls=self.tls,
            database=Database(node.database, node.roles, node.locale, node.memberships, node.disposable_tables),
            packages=node.database_packages,
            password=node.password,
            patroni=self._describe_patroni(node.patroni) if node.patroni else None,
            peers_preload_statistics=self._find_preload_of_peers(),
            peers_time_zone=self._find_time_zone_of_peers(),
            group_volumes=self._list_group_volumes(),
        )

    def _find_time_zone_of_peers(self) -> str | None:
        zones = [each.time_zone for each in self.reports.values() if each.preloads_statistics is not None]
        return next(filter(None, zones), "") if zones else None

    def _list_group_volumes(self) -> dict[str, int]:
        hosts = [each.host for each in self.members if each.is_present and each.host in self.reports]
        return {host: size for host in hosts if (size := self.reports[host].volumes.get(host))}

    def _find_preload_of_peers(self) -> bool | None:
        """A new node follows the inspected nodes. Its own group comes first, which shares the setting in etcd."""
        nodes = (*self.members, *self.nodes)
        reports = (self.results.get(Register.CITUS_OBSERVED, NodeDrift, each.host, "node") for each in nodes)
        choices = (each.preloads_statistics for each in reports if each)
        return next((each for each in choices if each is not None), None)

    def build_access_repair(self) -> str:
        return access.build_repair(build_access_query(self.build_server_spec()), self.observers)

    def plan_provisioning(self) -> Provisioning:
        report, facts, is_present, roles = self.report, self.facts, self.is_present, self.list_rotation_states()
        pending = [host for host in self.rolling_order if host in self.configured and self.configured[host].pending]
        statuses = (self.results.get_status(Register.CITUS_CONFIGURED, host) for host in self.play_hosts)
        has_database_drift = observation.has_database_drift(report.database, self.node.user, self.observers)
        has_new_volume = not self._list_group_volumes().items() <= report.volumes.items()
        return Provisioning(
            needs_packages=is_present and citus_package.list_packages(self, self.node).has_drift(facts.packages),
            needs_configuration=is_present and (report.differs or report.tls.renewal is not None or has_new_volume),
            needs_patroni=is_present and report.member is not None and not report.member.is_managed,
            may_have_new_primaries=any(result.changed for result in self.configured.values()) or bool(pending),
            is_settled=all(node.is_present and self._is_under_patroni(node) for node in self.nodes)
            and not any(each.health or each.differs for each in self.reports.values()),
            needs_database=is_present and self.is_primary and has_database_drift,
            needs_backup_units=self.is_backed_up
            or observation.has_backup_services_installed(facts, self.node.backup_unit),
            needs_pgbouncer=citus_pgbouncer.needs_tasks(self),
            needs_stop=not is_present and self.start_file.path in facts.files,
            needs_revert=self.host in pending and any(status.failed for status in statuses if status),
            restarts=[*pending, *self._list_standbys_with_lowered_limits()] if self.node.may_restart else [],
            role=roles[0].active if roles else self.node.user,
            corrections=report.database.corrections,
            start_file=self.start_file,
        )

    def _list_standbys_with_lowered_limits(self) -> list[str]:
        """Return the standbys that can restart with lower limits only after their primaries have.

        The present primary comes last, because a restart of its Patroni makes it a standby with the old limits.
        """
        hosts: list[str] = []
        for primary, members in zip(self.primaries, self.node_groups):
            if primary.host in self.configured and self.configured[primary.host].lowers_limits:
                hosts += [node.host for node in members if node.host != primary.host and node.is_present]
                hosts += [] if self["ansible_check_mode"] else [primary.host]
        return [host for host in hosts if host in self.play_hosts]
