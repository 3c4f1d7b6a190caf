"""The desired state of the Redis instances, Sentinels and deployments, from the variables and the role's defaults.

Validation, the models and the other roles read the variables only through these records. They contain no observed
state. They also work on an invalid inventory, so that validation can report all errors together: a variable of the
wrong type has its default. Each value is evaluated on first use, because a lookup runs for every task and host.
"""

from __future__ import annotations

import dataclasses
import functools
import os.path
import re
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import TypeVar

from ansible.errors import AnsibleError

from ...module_utils.host import records
from ...module_utils.host.endpoint import is_host_name
from ...module_utils.redis import flavors, modes
from ..ansible_compat import Unchecked, Variables
from ..common import repositories, role_files
from ..common.certificates import Authority
from ..common.hostvars import HostVariables, Inventory, Machine
from ..common.validation import Declared, convert_value, parse_integer_or_default, validate_value
from . import addresses, buffers, directives, isolation, schema
from .conf_syntax import Directives, parse_size

T = TypeVar("T")
H = TypeVar("H", bound="Host")

OPTIONS = role_files.load_role_argument_spec("redis")
# By increasing precedence.
LAYERS = ("redis_config", "redis_group_config", "redis_host_config")
# The server's default offset of the cluster bus port from its port.
BUS_PORT_OFFSET = 10000
# The values of redis_tls.
OFF, BOTH, REQUIRED = "off", "both", "required"
# These belong to a deployment, and not to the Sentinel that monitors it.
_MONITOR_VARIABLES = ("redis_sentinel_master_name", "redis_sentinel_quorum", "redis_sentinel_config")
VERSION_PATTERN = r"\d+\.\d+(\.\d+)?"


@dataclass(frozen=True)
class User:
    """An entry of redis_users."""

    name: str
    rules: str
    # Whether the user has access to the cache keys.
    cache: bool
    # Pub/Sub channel patterns.
    channels: list[str]
    password: str = field(repr=False)
    previous_password: str = field(repr=False)
    state: str

    @property
    def has_default_rules(self) -> bool:
        return not (self.rules or self.cache)

    @property
    def is_present(self) -> bool:
        return self.state == "present"


@dataclass(frozen=True, repr=False)
class Backup:
    """The variable redis_backup. The repository may contain credentials."""

    repository: str
    password: str
    environment: dict[str, object]
    ssh_key: str
    known_hosts: str
    schedule: str
    # {restic's retention period, such as "daily": number of backups}
    keep: dict[str, object]
    verify: str


@dataclass(frozen=True)
class ExternalPrimary:
    """The variable redis_external_primary."""

    host: str
    port: int
    user: str
    password: str = field(repr=False)
    ca_certificate: str


def _load_keys(record_type: type[T], declared: Variables, variable: str) -> T:
    """Return a mapping as a record. A missing or invalid key has the default of the argument specification."""
    data = {}
    for key, option in OPTIONS[variable]["options"].items():
        value = convert_value(declared.get(key), option)
        data[key] = option.get("default", "") if validate_value(value, {"type": option["type"]}) else value
    return records.load(record_type, {key: _use_string_keys(value) for key, value in data.items()})


def _use_string_keys(value: object) -> object:
    return {str(key): each for key, each in value.items()} if isinstance(value, dict) else value


def parse_user(entry: Unchecked) -> User | None:
    """Return an entry of redis_users, or None unless it is a mapping with a name."""
    has_name = isinstance(entry, dict) and isinstance(entry.get("name"), str)
    return _load_keys(User, entry, "redis_users") if has_name else None


def parse_backup(declared: Variables) -> Backup | None:
    """Return a value of redis_backup, or None if it is empty."""
    return _load_keys(Backup, declared, "redis_backup") if declared else None


def _parse_external_primary(declared: Variables) -> ExternalPrimary | None:
    return _load_keys(ExternalPrimary, declared, "redis_external_primary") if declared else None


def _parse_users(entries: Iterable[Unchecked]) -> list[User]:
    return [user for user in map(parse_user, entries) if user]


def _parse_strings(values: Iterable[object]) -> list[str]:
    return [str(each) for each in values]


def _parse_directives(values: Variables) -> Directives:
    return values


def _variable(name: str, parse: Callable[[Unchecked], T]) -> cached_property[T]:
    """Declare an attribute that has the value of a variable. `parse` also determines the attribute's type."""
    return cached_property(lambda host: parse(host.variables.get_valid(name, OPTIONS[name])))


def _operation_variable(name: str, parse: Callable[[Unchecked], T]) -> cached_property[T]:
    """Like _variable(), for the option of an operation. These have a default only in the argument specification."""

    def read(host: Host) -> T:
        value = host.variables.get_valid(name, OPTIONS[name])
        return parse(OPTIONS[name].get("default", "") if value is None else value)

    return cached_property(read)


@dataclass(frozen=True, eq=False)
class Host:
    """The variables that apply to both the instance and the Sentinel of an inventory host."""

    variables: HostVariables = field(repr=False)

    flavor = _variable("redis_flavor", flavors.get_flavor_by_name)
    package_source = _variable("redis_package_source", str)
    version = _variable("redis_version", str)
    package_hold = _variable("redis_package_hold", bool)
    unattended_upgrades = _variable("redis_unattended_upgrades", bool)
    restart_policy = _variable("redis_restart_policy", str)
    certificate_names = _variable("redis_certificate_names", _parse_strings)
    certificate_days = _variable("redis_certificate_days", int)
    # The name of a deployment, or "".
    rotate_certificates = _operation_variable("redis_rotate_certificates", str)
    remove_data = _operation_variable("redis_remove_data", bool)
    _address = _variable("redis_address", str)
    _bind = _variable("redis_bind", _parse_strings)

    @property
    def name(self) -> str:
        """The host's name in the inventory."""
        return self.variables.name

    @cached_property
    def machine(self) -> Machine:
        return self.variables.inventory.get_ssh_address_and_port(self.name)

    @property
    def given_address(self) -> str:
        """redis_address or its default, which may be a DNS name."""
        return self._address or self.machine[0]

    @property
    def address(self) -> str:
        """The address that other hosts connect to."""
        return self.resolved_address if self.resolved_address and self._announces_ip else self.given_address

    @cached_property
    def dns_answers(self) -> list[str] | None:
        """The IP addresses of `given_address` on the controller, or None if the server does not need them."""
        if is_host_name(self.given_address) and (self._announces_ip or self._binds_own_name):
            return addresses.resolve_name(self.given_address, self.variables.inventory.results)
        return None

    @property
    def resolved_address(self) -> str:
        """The only entry of `dns_answers`, or ""."""
        return self.dns_answers[0] if self.dns_answers and len(self.dns_answers) == 1 else ""

    @cached_property
    def bind(self) -> list[str]:
        """The listen addresses, with the member's IP address in place of its DNS name."""
        own = self.resolved_address
        if not own:
            return self._bind
        return list(dict.fromkeys(own if each == self.given_address else each for each in self._bind))

    @property
    def _announces_ip(self) -> bool:
        """A member announces a DNS name only if the operator has put it in redis_address."""
        return not (self._address and self.variables.select_user_defined_variables(("redis_address",)))

    @property
    def _binds_own_name(self) -> bool:
        return self.given_address in self._bind

    @property
    def pinned_version(self) -> str | None:
        """redis_version, or None if it is empty or invalid."""
        return self.version if re.fullmatch(VERSION_PATTERN, self.version) else None

    @cached_property
    def declared(self) -> Declared:
        """The variables as the operator has written them, with their files and lines. Only for validation."""
        return self.variables.inventory.read(self.name, "redis", ("redis_",), LAYERS)

    @cached_property
    def repository(self) -> repositories.Repository | None:
        """The APT repository, or None for the distribution's packages. Requires a valid inventory."""
        if self.package_source == "distribution":
            return None
        vendor = dataclasses.replace(repositories.REDIS_KEY, uri="https://packages.redis.io/deb", components=["main"])
        return repositories.describe(
            "redis_apt_repository", self.apt_repository, vendor if self.package_source == "redis.io" else None
        )

    @property
    def apt_repository(self) -> dict[str, object]:
        """The keys of redis_apt_repository that have a value. The distribution's packages use none."""
        if self.package_source == "distribution":
            return {}
        declared = self.variables.get_valid("redis_apt_repository", OPTIONS["redis_apt_repository"])
        return {key: value for key, value in declared.items() if value}

    def locate(self, name: str) -> str:
        """Return the name of a variable with its file and line, for messages."""
        return self.declared.locate(name)

    def is_declared(self, name: str) -> bool:
        """Whether the inventory sets a variable."""
        return name in self.declared.values


@dataclass(frozen=True, eq=False)
class Instance(Host):
    """The Redis instance of a host in the group `redis`."""

    # Replaces directives of the role's baseline. Validation sets the values of included files and custom templates.
    baseline_overrides: Directives = field(default_factory=dict, repr=False)

    deployment = _variable("redis_deployment", str)
    mode = _variable("redis_mode", modes.get_mode_by_name)
    # "" for the package's default instance.
    instance_name = _variable("redis_instance", str)
    password = _variable("redis_password", str)
    port = _variable("redis_port", int)
    announce_port = _variable("redis_announce_port", int)
    data_dir = _variable("redis_data_dir", str)
    # "" for the journal.
    log_file = _variable("redis_log_file", str)
    packaged_modules = _variable("redis_packaged_modules", bool)
    conf_template = _variable("redis_conf_template", str)
    default_user = _variable("redis_default_user", bool)
    # Includes the entries with `state: absent`.
    users = _variable("redis_users", _parse_users)
    users_policy = _variable("redis_users_policy", str)
    # The goal. A run applies the `tls` of deployments.Deployment, which may be a level on the way.
    tls = _variable("redis_tls", str)
    tls_clients = _variable("redis_tls_clients", str)
    tls_port = _variable("redis_tls_port", int)
    cluster_replaces = _variable("redis_cluster_replaces", str)
    zone = _variable("redis_zone", str)
    backup = _variable("redis_backup", parse_backup)
    insufficient_memory_action = _variable("redis_insufficient_memory_action", str)
    memory_headroom_percent = _variable("redis_memory_headroom_percent", int)
    tune_kernel = _variable("redis_tune_kernel", bool)
    restore_source = _operation_variable("redis_restore_source", str)
    restore_backup = _operation_variable("redis_restore_backup", parse_backup)
    restore_families = _operation_variable("redis_restore_families", str)
    restore_test_source = _operation_variable("redis_restore_test_source", str)

    # These apply to the whole deployment. DeploymentSpec resolves the empty values.
    initial_primary = _variable("redis_initial_primary", str)
    external_primary = _variable("redis_external_primary", _parse_external_primary)
    sentinel_master_name = _variable("redis_sentinel_master_name", str)
    sentinel_quorum = _variable("redis_sentinel_quorum", int)
    sentinel_config = _variable("redis_sentinel_config", _parse_directives)
    cluster_replicas = _variable("redis_cluster_replicas", int)
    auto_rebalance = _variable("redis_auto_rebalance", bool)
    ca_dir = _variable("redis_ca_dir", str)
    ca_certificate = _variable("redis_ca_certificate", str)
    ca_key = _variable("redis_ca_key", str)
    ca_passphrase = _variable("redis_ca_passphrase", str)

    @property
    def position(self) -> int:
        return self.variables.inventory.get_position("redis", self.name)

    @property
    def backup_state_dir(self) -> str:
        return f"/var/lib/cistern/redis-backup/{self.service_name}"

    @property
    def _announces_ip(self) -> bool:
        return self.mode.has_slots or (self.mode.linked and super()._announces_ip)

    @property
    def _binds_own_name(self) -> bool:
        return self.mode.linked and super()._binds_own_name

    @property
    def service_name(self) -> str:
        """The instance's name in Cistern's own files and units, such as certificates. It is the same for Valkey."""
        return flavors.REDIS.format_instance_name(self.instance_name)

    @property
    def unit(self) -> str:
        return self.flavor.format_unit_name(self.instance_name)

    @property
    def conf_path(self) -> str:
        return self.flavor.format_conf_path(self.instance_name)

    @property
    def authority(self) -> Authority:
        return Authority(self.ca_dir, self.ca_certificate, self.ca_key, self.ca_passphrase)

    @property
    def may_have_certificates(self) -> bool:
        """True also after redis_tls was turned off, which takes several runs."""
        return self.tls != OFF or bool(self.ca_certificate) or os.path.isdir(os.path.expanduser(self.ca_dir))

    @property
    def has_certificate_authentication(self) -> bool:
        """Whether Redis logs a TLS client in as the ACL user that the client certificate's common name specifies."""
        return self.tls_clients == "certificate" and self.tls != OFF

    @property
    def local_port(self) -> int:
        """The port that local services connect to, once redis_tls is in effect."""
        return self.tls_port if self.tls == REQUIRED else self.port

    @property
    def present_users(self) -> list[User]:
        return [user for user in self.users if user.is_present]

    @cached_property
    def has_cache_families(self) -> bool:
        declared = self.variables.inventory.read(self.name, "cache", ("cache_families",))
        return bool(declared.values.get("cache_families"))

    @property
    def has_valid_deployment(self) -> bool:
        try:
            return isinstance(self.variables["redis_deployment"], str)
        except AnsibleError:
            return False

    # -- Directives

    @cached_property
    def layers(self) -> dict[str, Directives]:
        """{variable: directives} for redis_config, redis_group_config and redis_host_config."""
        return {name: self.variables.get_valid(name, OPTIONS[name]) for name in LAYERS}

    @cached_property
    def directives(self) -> Directives:
        """The role's baseline merged with the inventory's directives. Omits the directives that the role computes."""
        declared = {name: value for values in self.layers.values() for name, value in values.items()}
        scaled = buffers.derive_defaults(declared.get("maxmemory")) if self.mode.linked else {}
        if self.mode.has_sentinels:
            scaled = {**scaled, **isolation.derive_defaults(self.monitor_settings["down-after-milliseconds"])}
        return {**schema.get_baseline(self.mode.name), **scaled, **self.baseline_overrides, **declared}

    @property
    def baseline(self) -> Directives:
        """The directives of the role's baseline that the inventory does not override."""
        return {name: value for name, value in self.directives.items() if not self.find_layer(name)}

    @property
    def monitor_settings(self) -> Directives:
        """The settings of the deployment's Sentinel monitor: the role's baseline and redis_sentinel_config."""
        return {**schema.get_monitor_baseline(), **self.sentinel_config}

    @property
    def module_lines(self) -> str:
        """The loadmodule lines of redis.conf."""
        config = {"loadmodule": self.directives.get("loadmodule")}
        return "".join(f"{line}\n" for line in directives.format_config_lines(config, schema.load_directives()))

    @property
    def maxmemory(self) -> int:
        """maxmemory in bytes, or 0 if it is unlimited or invalid."""
        try:
            return parse_size(self.directives.get("maxmemory") or 0)
        except ValueError:
            return 0

    @property
    def bus_port(self) -> int:
        """The cluster bus port, or 0 outside cluster mode."""
        return (self.get_integer("cluster-port") or self.port + BUS_PORT_OFFSET) if self.mode.has_slots else 0

    def get_integer(self, directive: str) -> int:
        """Return a directive as an integer. If it is unset or invalid, the result is the server's default, or 0."""
        return parse_integer_or_default(self.directives.get(directive), _get_integer_default(directive))

    def find_layer(self, directive: str) -> str:
        """Return the variable whose value of a directive applies, or "" if the inventory does not set it."""
        return next((layer for layer in reversed(LAYERS) if directive in self.layers[layer]), "")

    def locate(self, name: str, layer: str = "") -> str:
        """Return the name of a variable or directive with its file and line. `layer` defaults to find_layer()."""
        layer = layer or self.find_layer(name)
        return self.declared.locate((layer, name), f"{name} in {layer}") if layer else super().locate(name)

    def is_declared(self, name: str) -> bool:
        """Whether the inventory sets a variable or directive."""
        return super().is_declared(name) or bool(self.find_layer(name))


@functools.cache
def _get_integer_default(directive: str) -> int:
    known = schema.load_directives()
    return parse_integer_or_default(directives.get_default(directive, known, None), 0) if directive in known else 0


@dataclass(frozen=True, eq=False)
class Sentinel(Host):
    """The Sentinel of a host. It takes its monitors, TLS and CA from the instances of its deployments."""

    # Empty unless the operator assigns them; see Spec.deployments.
    assigned_deployments = _variable("redis_sentinel_deployments", _parse_strings)
    port = _variable("redis_sentinel_port", int)
    tls_port = _variable("redis_sentinel_tls_port", int)
    announce_port = _variable("redis_sentinel_announce_port", int)
    _bind = _variable("redis_sentinel_bind", _parse_strings)
    anonymous_discovery = _variable("redis_sentinel_anonymous_discovery", bool)
    # "" if it is derived; see users.list_sentinel_passwords().
    admin_password = _variable("redis_sentinel_admin_password", str)
    log_file = _variable("redis_sentinel_log_file", str)
    notification_script = _variable("redis_sentinel_notification_script", str)
    reconfig_script = _variable("redis_sentinel_reconfig_script", str)
    _password = _variable("redis_sentinel_password", str)

    @property
    def password(self) -> str:
        """The password of the Sentinel's clients, or "" for anonymous discovery."""
        return "" if self.anonymous_discovery else self._password

    @property
    def unit(self) -> str:
        return self.flavor.sentinel_unit

    @property
    def conf_path(self) -> str:
        return self.flavor.sentinel_conf

    @property
    def settings(self) -> list[object]:
        """The values that must be equal for two hosts of a machine to describe the same Sentinel."""
        names = [name for name in OPTIONS if name.startswith("redis_sentinel_") and name not in _MONITOR_VARIABLES]
        values = [self.variables.get_valid(name, OPTIONS[name]) for name in names]
        is_scraped = self.variables.get_optional_boolean("monitoring_scrape_sentinels")
        return [*values, self.given_address, self._announces_ip, self.restart_policy, is_scraped]


@dataclass(frozen=True)
class DeploymentSpec:
    """The instances of one deployment, sorted by name, and the Sentinels that monitor it."""

    name: str
    instances: list[Instance]
    sentinels: list[Sentinel]

    @property
    def first(self) -> Instance:
        """The instance that supplies the variables that must be equal on all hosts."""
        return self.instances[0]

    @property
    def mode(self) -> modes.Mode:
        return self.first.mode

    @property
    def monitor(self) -> str:
        """The name under which Sentinels monitor it."""
        return self.first.sentinel_master_name or self.name

    @property
    def quorum(self) -> int:
        return (self.first.sentinel_quorum or len(self.sentinels) // 2 + 1) if self.mode.has_sentinels else 0

    @property
    def initial_primary(self) -> str:
        """The host that is the primary when the deployment is created."""
        return self.first.initial_primary or min(self.instances, key=lambda each: each.position).name

    @property
    def instance_hosts(self) -> list[str]:
        return [each.name for each in self.instances]

    @property
    def servers(self) -> list[Instance | Sentinel]:
        return [*self.instances, *self.sentinels]

    @property
    def hosts(self) -> list[str]:
        """The hosts of its instances and Sentinels."""
        return list(dict.fromkeys(each.name for each in self.servers))


@dataclass(frozen=True)
class Spec:
    """All Redis servers of an inventory, regardless of --limit."""

    instances: dict[str, Instance]
    # The group redis_sentinel. `sentinels` has the hosts that run one.
    sentinel_group: dict[str, Sentinel]
    # Deployments that are being removed, and that redis_sentinel_deployments may therefore still name.
    removed_deployments: Collection[str] = ()

    @staticmethod
    def read(inventory: Inventory) -> Spec:
        return Spec(
            {name: Instance(inventory[name]) for name in inventory.groups["redis"]},
            {name: Sentinel(inventory[name]) for name in inventory.groups["redis_sentinel"]},
        )

    @cached_property
    def hosts(self) -> dict[str, Host]:
        """The hosts of both groups. A host that is in both is an Instance."""
        return {**self.instances, **self.sentinel_group, **self.instances}

    @cached_property
    def deployments(self) -> dict[str, DeploymentSpec]:
        members: dict[str, list[Instance]] = {}
        for each in self.instances.values():
            if each.has_valid_deployment:
                members.setdefault(each.deployment, []).append(each)
        sentinels = self._assign_sentinels({name: each for name, each in members.items() if each[0].mode.has_sentinels})
        return {name: DeploymentSpec(name, each, sentinels.get(name, [])) for name, each in members.items()}

    @cached_property
    def sentinels(self) -> dict[str, Sentinel]:
        """The Sentinels that monitor a deployment, by host."""
        return {each.name: each for deployment in self.deployments.values() for each in deployment.sentinels}

    @property
    def servers(self) -> list[Instance | Sentinel]:
        return [*self.instances.values(), *self.sentinels.values()]

    def list_assigned_deployments(self, sentinel: Sentinel) -> list[str]:
        return [name for name in sentinel.assigned_deployments if name not in self.removed_deployments]

    def _assign_sentinels(self, monitored: Mapping[str, list[Instance]]) -> dict[str, list[Sentinel]]:
        """Return {deployment: the Sentinels that monitor it}.

        A host in the group redis_sentinel monitors the deployments in its redis_sentinel_deployments. If that variable
        is unset, the host monitors the deployments on its own machine. If there are none, it monitors all.

        If no host in the group monitors a deployment, each machine of that deployment runs a Sentinel for it.
        """
        sharing = group_by_machine(each for each in self.instances.values() if each.mode.has_sentinels)
        owners = {machine: self._select_sentinel(instances) for machine, instances in sharing.items()}
        machines = {name: dict.fromkeys(each.machine for each in members) for name, members in monitored.items()}
        local: dict[Machine, list[str]] = {}
        for name in monitored:
            for machine in machines[name]:
                local.setdefault(machine, []).append(name)
        dedicated: dict[str, list[Sentinel]] = {}
        for each in self.sentinel_group.values():
            for name in set(self.list_assigned_deployments(each) or local.get(each.machine) or monitored):
                dedicated.setdefault(name, []).append(each)
        return {
            name: dedicated.get(name) or [owners[machine] for machine in machines[name] if machine in owners]
            for name in monitored
        }

    def _select_sentinel(self, instances: list[Instance]) -> Sentinel:
        """Return the Sentinel of one machine's instances.

        It belongs to the first host by name, unless the choice affects the server: then to the first one listed. That
        is so if their variables disagree, and with TLS, because proxies verify the host's name in the certificate.
        """
        found = {each.name: self.sentinel_group.get(each.name) or Sentinel(each.variables) for each in instances}
        listed = found[min(instances, key=lambda each: each.position).name]
        first = found[instances[0].name]
        if first is listed or any(each.may_have_certificates for each in instances):
            return listed
        return first if all(each.settings == listed.settings for each in found.values()) else listed


def group_by_machine(hosts: Iterable[H]) -> dict[Machine, list[H]]:
    groups: dict[Machine, list[H]] = {}
    for host in hosts:
        groups.setdefault(host.machine, []).append(host)
    return groups
