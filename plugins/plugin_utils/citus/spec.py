"""The desired state of a Citus cluster and its etcd cluster, with the roles' defaults resolved.

Validation, the roles' tasks, the doctor, the firewall, monitoring and the .env file all read these records. They can be
built from an invalid inventory, so that all errors are reported together: a value of the wrong type is replaced by its
default, and an invalid list entry is omitted. `declared` has the variables as written, with their files and lines.
"""

from __future__ import annotations

import dataclasses
import re
from dataclasses import dataclass, field
from typing import Literal

from ...module_utils.citus import spec as module_spec
from ...module_utils.citus.access import ACCESS_ROLES, DATA_ROLES, EXPORTER, POOLER
from ...module_utils.citus.password.spec import derive_role_names
from ...module_utils.citus.patroni import spec as patroni_spec
from ...module_utils.citus.server import spec as server_spec
from ...module_utils.citus.spec import Presence, list_preloaded_libraries
from ...module_utils.etcd.spec import Peer
from ...module_utils.host import records
from ...module_utils.host.endpoint import Endpoint
from ..ansible_compat import Unchecked, Variables
from ..common import role_files
from ..common.certificates import Authority
from ..common.hostvars import DEFAULTS, HostVariables, Inventory, Machine
from ..common.validation import Declared, convert_value, validate_value
from . import patroni_config, pgbouncer_config

# Loaded on import, before Ansible forks its workers.
OPTIONS = role_files.load_role_argument_spec("citus")
ETCD_OPTIONS = role_files.load_role_argument_spec("etcd")
# The variables with PostgreSQL settings, in increasing precedence.
LAYERS = ("citus_config", "citus_group_config", "citus_host_config")

SOCKET_DIR = module_spec.SOCKET_DIR
TLS_DIR = "/etc/ssl/cistern-citus"
CA_FILE, CERTIFICATE_FILE, KEY_FILE = f"{TLS_DIR}/ca.crt", f"{TLS_DIR}/node.crt", f"{TLS_DIR}/node.key"
# The common name in every certificate that the role's CA signs.
COMMON_NAME = "citus-node"
# Stands for the Citus series in a package name while it is unknown. It excludes suffixes such as -dbgsym.
ANY_SERIES = "[0-9]*[0-9]"


@dataclass(frozen=True)
class Member:
    """A node's place in the cluster. Contains no secret."""

    host: str
    address: str
    port: int
    state: Presence
    # With citus_ha, this is true for all members of group 0.
    is_coordinator: bool
    # A primary and its standbys have the same number. None without citus_ha.
    group: int | None
    # The member of a new group with the lowest value becomes its primary.
    position: int = field(default=0, compare=False, kw_only=True)

    @property
    def is_present(self) -> bool:
        return self.state == "present"

    @property
    def location(self) -> module_spec.Node:
        """The node as the modules identify it."""
        return module_spec.Node(self.host, self.address, self.port)

    @property
    def endpoint(self) -> str:
        return self.location.endpoint


@dataclass(frozen=True)
class HbaRule:
    """An entry of citus_hba."""

    type: str
    database: str
    user: str
    method: str
    address: str = ""
    options: str = ""


@dataclass(frozen=True)
class User:
    """An entry of citus_users."""

    name: str
    access: Literal["read_only", "read_write"]
    state: Presence
    networks: list[str]
    password: str = field(default="", repr=False)


@dataclass(frozen=True)
class Extension:
    name: str
    # "" for an extension that comes with PostgreSQL.
    package: str = ""


@dataclass(frozen=True)
class Patroni:
    scope: str
    # The port of the REST API.
    port: int
    # citus_patroni_config with the defaults. Its PostgreSQL parameters are empty.
    settings: patroni_spec.PatroniSettings
    # An existing etcd cluster, as host:port. If empty, the group citus_etcd is used.
    etcd_endpoints: list[str]


@dataclass(frozen=True)
class PgBouncer:
    port: int
    pool_mode: str
    pool_size: int
    # The number of connections that all pools together may open.
    capacity: int
    # citus_pgbouncer_config with the defaults, in PgBouncer's syntax.
    settings: dict[str, str]
    # The PostgreSQL defaults that make room for the pools.
    server_settings: dict[str, object]


@dataclass(frozen=True)
class Retention:
    """The number of backups to keep."""

    full: int | None = None
    differential: int | None = None


@dataclass(frozen=True)
class Backup:
    """citus_backup. The schedules are OnCalendar expressions."""

    full: str
    differential: str
    restore_point: str
    verify: str
    keep: Retention
    pause_workers: bool
    known_hosts: str
    ssh_key: str = field(repr=False)
    password: str = field(default="", repr=False)
    # pgBackRest options. Those of the repository lack the prefix repo1-, and include credentials.
    repository: dict[str, object] = field(default_factory=dict, repr=False)
    options: dict[str, object] = field(default_factory=dict)


@dataclass(frozen=True)
class Node(Member):
    """One PostgreSQL server. Most fields are named after their variables."""

    machine: Machine
    postgresql_version: str
    postgresql_package_source: str
    # "" leaves the series to series.py. `package` is then a glob, until with_series() completes it.
    citus_version: str
    # citus_package, with its placeholders.
    package_pattern: str
    package_hold: bool
    # {variable: value} for postgresql_apt_repository and citus_apt_repository; see repositories.describe().
    apt_repositories: dict[str, Variables]
    # The name in pg_lsclusters.
    cluster: str
    bind: list[str]
    data_dir: str
    writable_paths: list[str]
    database: str
    locale: str
    user: str
    password: str = field(repr=False)
    client_networks: list[str]
    max_client_connections: int
    hba: list[HbaRule]
    users: list[User]
    extensions: list[Extension]
    # citus_tables as written. module_utils/citus/tables validates and loads it.
    tables: dict[str, object]
    disposable_tables: list[str]
    auto_rebalance: bool
    shard_move_timeout: int
    # The PostgreSQL settings of each variable in LAYERS.
    layers: list[dict[str, object]]
    restart_policy: str
    authority: Authority = field(repr=False)
    certificate_names: list[str]
    certificate_days: int
    # The database whose nodes get new certificates in this run, or "".
    rotate_certificates: str
    # Each is None if it is disabled. Only coordinators run PgBouncer.
    patroni: Patroni | None
    pgbouncer: PgBouncer | None
    backup: Backup | None
    declared: Declared = field(repr=False)

    @property
    def member(self) -> Member:
        return Member(**{each.name: getattr(self, each.name) for each in dataclasses.fields(Member)})

    @property
    def has_ha(self) -> bool:
        return self.patroni is not None

    @property
    def settings(self) -> dict[str, object]:
        """The PostgreSQL settings of all layers, without those that the host computes."""
        return {name: value for layer in self.layers for name, value in layer.items()}

    @property
    def preloaded_libraries(self) -> list[str]:
        return list_preloaded_libraries(self.settings.get("shared_preload_libraries", "citus"))

    @property
    def roles(self) -> list[str]:
        """The owner's two roles, which alternate in password rotations."""
        return derive_role_names(self.user)

    @property
    def application_roles(self) -> list[str]:
        """The roles of the owner and of the data login."""
        return [*self.roles, *DATA_ROLES]

    def expand_rule_users(self, rule: HbaRule) -> list[str]:
        """Return the users of a rule. One for citus_user also applies to the data login, and each to both its roles."""
        users = rule.user.split(",")
        implied = self.application_roles if self.user in users else DATA_ROLES if DATA_ROLES[0] in users else ()
        return list(dict.fromkeys([*users, *implied]))

    @property
    def present_users(self) -> list[User]:
        return [user for user in self.users if user.state == "present"]

    @property
    def memberships(self) -> dict[str, list[str]]:
        """{database role that Cistern manages: the roles of which it may be a member}"""
        pairs = (self.roles, DATA_ROLES)
        return {
            **{name: [] for name in (*(first for first, _second in pairs), POOLER, *ACCESS_ROLES.values())},
            **{user.name: [ACCESS_ROLES[user.access]] for user in self.present_users},
            **{second: [first] for first, second in pairs},
            EXPORTER: ["pg_monitor"],
        }

    @property
    def admitted_networks(self) -> list[str]:
        """The client networks and host names that pg_hba.conf admits, apart from the nodes themselves."""
        of_rules = [rule.address for rule in self.hba if rule.address and rule.method != "reject"]
        of_users = [network for user in self.present_users for network in user.networks]
        return list(dict.fromkeys([*self.client_networks, *of_rules, *of_users]))

    @property
    def may_restart(self) -> bool:
        return self.restart_policy == "rolling"

    def with_series(self, series: str) -> Node:
        """Return the node with this Citus series, unless it has a version already."""
        return dataclasses.replace(self, citus_version=self.citus_version or series)

    @property
    def package(self) -> str:
        """The name of the Citus package."""
        return format_package_name(self.package_pattern, self.postgresql_version, self.citus_version)

    @property
    def server_packages(self) -> list[str]:
        """The PostgreSQL package and the Citus package. citus_package_hold applies to these."""
        return [f"postgresql-{self.postgresql_version}", self.package]

    @property
    def database_packages(self) -> list[str]:
        """The packages with the extensions and the locale.

        A running server finds the locales of locales-all, but not those that locale-gen adds to the locale archive.
        """
        locales = [] if self.locale == server_spec.BASE_LOCALE else ["locales-all"]
        return sorted({*locales, *(each.package for each in self.extensions if each.package)})

    @property
    def citus_package_prefix(self) -> str:
        """The start of the package names of all Citus releases for this PostgreSQL version."""
        return f"postgresql-{self.postgresql_version}-citus"

    @property
    def bin_dir(self) -> str:
        return f"/usr/lib/postgresql/{self.postgresql_version}/bin"

    @property
    def config_dir(self) -> str:
        return f"{server_spec.CONFIG_ROOT}/{self.postgresql_version}/{self.cluster}"

    @property
    def log_file(self) -> str:
        """The server's log. It is "" with citus_ha, because PostgreSQL then logs to the journal of Patroni's unit."""
        return "" if self.has_ha else server_spec.format_log_path(self.postgresql_version, self.cluster)

    @property
    def postgresql_unit(self) -> str:
        return server_spec.format_unit_name(self.postgresql_version, self.cluster)

    @property
    def patroni_unit(self) -> str:
        return patroni_spec.format_unit_name(self.postgresql_version, self.cluster)

    @property
    def unit(self) -> str:
        """The unit that runs the server."""
        return self.patroni_unit if self.has_ha else self.postgresql_unit

    @property
    def patroni_config_file(self) -> str:
        return f"/etc/patroni/{self.postgresql_version}-{self.cluster}.yml"

    @property
    def pgbouncer_unit(self) -> str:
        return f"cistern-pgbouncer-{self.cluster}.service"

    @property
    def pgbackrest_config_file(self) -> str:
        return f"/etc/pgbackrest/cistern-{self.cluster}.conf"

    @property
    def backup_unit(self) -> str:
        """The start of the names of the backup services and timers."""
        return f"cistern-citus-backup-{self.cluster}"

    @property
    def backup_state_dir(self) -> str:
        return f"/var/lib/cistern/citus-backup/{self.cluster}"

    def format_stanza_name(self, member: Member) -> str:
        """Return the pgBackRest stanza of a member of this node's cluster: its inventory name, in valid characters.

        With high availability, a primary and its standbys share one stanza. It is named after their Citus group, so
        that the name stays valid when a host is replaced.
        """
        name = f"{self.patroni.scope}-group{member.group}" if self.patroni else member.host
        return re.sub(r"[^A-Za-z0-9._-]", "-", name)


@dataclass(frozen=True)
class EtcdMember:
    name: str
    address: str
    client_port: int
    peer_port: int
    metrics_port: int

    @property
    def client_endpoint(self) -> str:
        return str(Endpoint(self.address, self.client_port))

    @property
    def peer(self) -> Peer:
        """The member with its URLs, as the modules take it."""
        urls = (f"https://{Endpoint(self.address, port)}" for port in (self.client_port, self.peer_port))
        return Peer(self.name, self.address, self.client_port, self.peer_port, *urls)


@dataclass(frozen=True)
class Cluster:
    """All nodes, including those being removed, with the coordinators first. Cluster-wide settings are the first's."""

    nodes: list[Node]
    # Empty unless Cistern provisions etcd.
    etcd_members: list[EtcdMember]
    # Whether a node is also an application host.
    has_local_application: bool = False
    # The owner, and the roles in the .env files of the application hosts.
    application_logins: list[str] = field(default_factory=list)

    @property
    def members(self) -> list[Member]:
        return [node.member for node in self.nodes]

    @property
    def has_ha(self) -> bool:
        return bool(self.nodes) and all(node.has_ha for node in self.nodes)

    @property
    def database(self) -> str:
        return self.nodes[0].database if self.nodes else ""


def read_cluster(inventory: Inventory) -> Cluster:
    """Return the inventory's cluster, which may have no node. This reads the variables of every node."""
    hosts = dict.fromkeys([*inventory.groups["citus_coordinator"], *inventory.groups["citus"]])
    nodes = [read_node(inventory[host]) for host in hosts]
    etcd_hosts = inventory.groups["citus_etcd"] if any(node.has_ha for node in nodes) else []
    etcd_members = [read_etcd_member(inventory[host]) for host in etcd_hosts]
    applications = inventory.groups["app"] if nodes else []
    logins = {str(inventory[host].get("app_env_database_user") or DATA_ROLES[0]) for host in applications}
    logins.update(node.user for node in nodes)
    return Cluster(nodes, etcd_members, not hosts.keys().isdisjoint(applications), sorted(logins))


def read_etcd_member(variables: HostVariables) -> EtcdMember:
    def get(name: str) -> Unchecked:
        return variables.get_valid(name, ETCD_OPTIONS[name])

    address = get("etcd_address") or variables.inventory.get_ssh_address_and_port(variables.name)[0]
    return EtcdMember(variables.name, address, get("etcd_client_port"), get("etcd_peer_port"), get("etcd_metrics_port"))


def read_node(variables: HostVariables) -> Node:
    """Return the node on one host. This reads no variables of other nodes."""

    def get(name: str) -> Unchecked:
        return _select_valid_parts(variables.get_valid(name, OPTIONS[name]), OPTIONS[name], DEFAULTS.get(name))

    inventory, host = variables.inventory, variables.name
    is_coordinator, has_ha = host in inventory.groups["citus_coordinator"], get("citus_ha")
    postgresql, citus, networks = get("postgresql_version"), get("citus_version"), get("citus_client_networks")
    machine = inventory.get_ssh_address_and_port(host)
    settings = patroni_config.resolve_settings(get("citus_patroni_config"))
    patroni = Patroni(get("citus_patroni_scope"), get("citus_patroni_port"), settings, get("citus_etcd_endpoints"))
    overrides = {name: value for layer in LAYERS for name, value in get(layer).items()}
    clients = get("citus_max_client_connections")
    capacity = pgbouncer_config.compute_capacity(clients, overrides)
    pgbouncer = PgBouncer(
        port=get("citus_pgbouncer_port"),
        pool_mode=get("citus_pgbouncer_pool_mode"),
        pool_size=get("citus_pgbouncer_pool_size") or pgbouncer_config.compute_pool_size(capacity),
        capacity=capacity,
        settings=pgbouncer_config.resolve_settings(
            get("citus_pgbouncer_config"), get("citus_pgbouncer_pool_mode"), capacity
        ),
        server_settings={"citus.max_client_connections": pgbouncer_config.compute_client_limit(clients)},
    )
    return Node(
        host=host,
        address=get("citus_address") or machine[0],
        port=get("citus_port"),
        state=get("citus_node_state"),
        is_coordinator=is_coordinator,
        group=get("citus_group") if has_ha else None,
        position=inventory.get_position("citus_coordinator" if is_coordinator else "citus", host),
        machine=machine,
        postgresql_version=postgresql,
        postgresql_package_source=get("postgresql_package_source"),
        citus_version=citus,
        package_pattern=get("citus_package"),
        package_hold=get("citus_package_hold"),
        apt_repositories={name: get(name) for name in ("postgresql_apt_repository", "citus_apt_repository")},
        cluster=get("citus_instance"),
        bind=get("citus_bind"),
        data_dir=get("citus_data_dir"),
        writable_paths=get("citus_writable_paths"),
        database=get("citus_database"),
        locale=get("citus_locale"),
        user=get("citus_user"),
        password=get("citus_password"),
        client_networks=networks,
        max_client_connections=clients,
        hba=[records.load(HbaRule, rule) for rule in get("citus_hba")],
        users=[records.load(User, {"networks": networks, **user}) for user in get("citus_users")],
        extensions=[
            dataclasses.replace(each, package=format_package_name(each.package, postgresql, citus))
            for each in (records.load(Extension, entry) for entry in get("citus_extensions"))
        ],
        tables=get("citus_tables"),
        disposable_tables=get("citus_disposable_tables"),
        auto_rebalance=get("citus_auto_rebalance"),
        shard_move_timeout=get("citus_shard_move_timeout"),
        layers=[get(layer) for layer in LAYERS],
        restart_policy=get("citus_restart_policy"),
        authority=Authority(*(get(f"citus_ca_{name}") for name in ("dir", "certificate", "key", "passphrase"))),
        certificate_names=get("citus_certificate_names"),
        certificate_days=get("citus_certificate_days"),
        rotate_certificates=str(get("citus_rotate_certificates") or ""),
        patroni=patroni if has_ha else None,
        pgbouncer=pgbouncer if is_coordinator and get("citus_pgbouncer") else None,
        backup=load_backup(variables.get_valid("citus_backup", OPTIONS["citus_backup"])),
        declared=inventory.read(host, "citus", ("citus_", "postgresql_"), LAYERS),
    )


def load_backup(value: object) -> Backup | None:
    """Return the value of citus_backup or citus_restore_backup as a record, or None if it is empty."""
    is_set = isinstance(value, dict) and bool(value)
    return records.load(Backup, _select_valid_parts(value, OPTIONS["citus_backup"])) if is_set else None


def format_series(version: str) -> str:
    """Return the major and minor part of a Citus version, such as 13.2 for 13.2.1."""
    return ".".join(version.split(".")[:2])


def format_package_name(pattern: str, postgresql: str, citus: str) -> str:
    """Replace {postgresql} and {citus} in a package name with the PostgreSQL major version and the Citus series."""
    return pattern.replace("{postgresql}", postgresql).replace("{citus}", format_series(citus) or ANY_SERIES)


def _select_valid_parts(value: Unchecked, option: Variables, default: object = None) -> Unchecked:
    """Return a value without the keys and entries that violate `option`, and with the defaults of its keys.

    The value has the option's type. If it is not among the option's choices, the result is `default`.
    """
    keys = option.get("options")
    if isinstance(value, list) and keys:
        entries = [entry for entry in value if not validate_value([entry], option)]
        return [_select_valid_parts(entry, {"options": keys}) for entry in entries]
    if isinstance(value, list):
        return [str(entry) for entry in value]
    if isinstance(value, dict) and keys:
        valid = {
            key: _select_valid_parts(convert_value(value[key], each), each)
            for key, each in keys.items()
            if not validate_value(value.get(key), each)
        }
        return {key: each["default"] for key, each in keys.items() if "default" in each} | valid
    if isinstance(value, dict):
        return {str(key): each for key, each in value.items()}
    return value if value in option.get("choices", [value]) else default
