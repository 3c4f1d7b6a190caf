"""The variables of one host in the group `redis` or `redis_sentinel`, with their origins."""

import typing

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils.redis import flavors, modes
from ..common.certificates import get_default_ca_dir
from ..common.validation import format_variable_with_location, parse_integer_or_default
from . import schema
from .conf_syntax import parse_size

# The default offset of the cluster bus port from redis_port.
BUS_PORT_OFFSET = 10000
# The default offset of the TLS port from the plain port.
TLS_PORT_OFFSET = 1000
LAYERS = ("redis_config", "redis_group_config", "redis_host_config")


def format_service_name(instance):
    """Return an instance's name in Cistern's own files and units, such as certificates. It is the same for Valkey."""
    return flavors.REDIS.format_instance_name(instance)


def read_instance_from_inventory(inventory, name, facts=None, observed=None):
    """Return the Instance of an inventory host. `inventory` is a common.hostvars.Inventory.

    `observed` is the host's result of the observe module.
    """
    instance, sentinel = ((observed or {}).get(part) or {} for part in ("instance", "sentinel"))
    families = inventory.read(name, "cache", ("cache_families",), ())["values"]
    own = inventory.read(name, "redis", ("redis_",), LAYERS)
    inventory_dir = inventory[name].get("inventory_dir") or inventory[name]["playbook_dir"]
    default = get_default_ca_dir(inventory_dir, "redis", own["values"].get("redis_deployment"))
    return Instance(
        name=name,
        machine=inventory.get_ssh_address_and_port(name),
        **own,
        **schema.load_default_redis_settings(),
        facts=facts,
        observed_tls=instance.get("tls"),
        follows=instance.get("follows", True),
        plain=instance.get("plain", []),
        sentinel=sentinel if "watches" in sentinel else {},
        cached=families.get("cache_families", {}) is not None,
        guarded=bool(inventory[name].get_optional_boolean("cistern_firewall")),
        authority=str(own["values"].get("redis_ca_dir") or default),
        shows=None if "demands" not in instance else instance["demands"] or not instance["client_certificate"],
        demands=instance.get("demands", False),
        # Only for validation against the hosts. Alert rules must not depend on whether a run has inspected Redis.
        baseline_overrides=instance.get("baseline_overrides", {}) if facts else {},
        rejected=instance.get("rejected", {}) if facts else {},
    )


class Instance(typing.NamedTuple):
    """The Redis variables and the observed state of one inventory host.

    `values`, `origins` and `broken` are as in hostvars.Inventory.read().

    From the inventory:
    * cached: whether cache key families are enabled
    * guarded: whether the firewall role restricts its ports
    * authority: the CA directory on the controller

    Observed on the host:
    * facts: None until the host has been inspected
    * observed_tls: the current TLS level (see redis/tls.py)
    * plain: the addresses of the clients that are connected without TLS
    * follows: false for a replica whose replication link is down
    * sentinel: {tls, watches} of the local Sentinel, or {} if unknown. `watches` lists the monitored deployments
    * shows: whether local services have a client certificate
    * demands: whether the server requires client certificates
    """

    name: str
    machine: tuple
    values: dict
    origins: dict
    broken: dict
    baseline: dict
    mode_baseline: dict = {}
    facts: typing.Optional[dict] = None
    guarded: bool = False
    cached: bool = True
    observed_tls: typing.Optional[str] = None
    follows: bool = True
    plain: list = []
    sentinel: dict = {}
    authority: str = ""
    shows: typing.Optional[bool] = None
    demands: bool = False
    # Reported by the host: the values with which included files or a custom template replace the baseline.
    baseline_overrides: dict = {}
    # Reported by the host: {directive: reason} for the directives that the installed server rejects.
    rejected: dict = {}

    @property
    def flavor(self):
        return flavors.get_flavor_by_name(self.values.get("redis_flavor"))

    def get(self, variable, options):
        value = self.values.get(variable)
        return options[variable].get("default") if value is None else value

    def get_address(self):
        """Return the address that other hosts connect to."""
        return self.values.get("redis_address") or self.machine[0]

    def list_bind_addresses(self):
        """Return the addresses that the instance listens on."""
        bind = self.values.get("redis_bind")
        if isinstance(bind, list):
            return [str(address) for address in bind]
        return ["127.0.0.1"] + ([self.get_address()] if self.is_in_replicated_or_cluster_mode() else [])

    def list_sentinel_bind_addresses(self):
        """Return the addresses that the Sentinel of the host listens on."""
        bind = self.values.get("redis_sentinel_bind")
        return [str(address) for address in bind] if isinstance(bind, list) else ["127.0.0.1", str(self.get_address())]

    def get_data_dir(self):
        """Return redis_data_dir, or its default."""
        return self.values.get("redis_data_dir") or "/".join([self.flavor.data_directory, *self._list_instance_names()])

    def get_log_file_path(self):
        """Return the path of the log file, or "" for the journal."""
        default = "-".join([self.flavor.server, *self._list_instance_names()])
        return self.values.get("redis_log_file", f"{self.flavor.log_directory}/{default}.log")

    def _list_instance_names(self):
        return [str(self.values["redis_instance"])] if self.values.get("redis_instance") else []

    def get_redis_mode(self):
        """Return redis_mode, or its default."""
        return self.values.get("redis_mode", modes.STANDALONE.name)

    def is_in_replicated_or_cluster_mode(self):
        return modes.get_mode_by_name(self.get_redis_mode()).linked

    def get_tls_setting(self):
        """Return redis_tls as a string. YAML reads an unquoted `off` as false."""
        return str(self.values.get("redis_tls") or "off")

    def get_ca_directory_and_certificate(self):
        """Return where this instance's CA is defined, as (CA directory, redis_ca_certificate or "")."""
        return self.authority, self.values.get("redis_ca_certificate") or ""

    def get_client_authentication(self):
        """Return redis_tls_clients, which selects how TLS clients authenticate."""
        return str(self.values.get("redis_tls_clients") or "password")

    def has_certificate_authentication(self):
        """Whether Redis logs a TLS client in as the ACL user that the client certificate's common name specifies."""
        return self.get_client_authentication() == "certificate" and self.get_tls_setting() != "off"

    def get_tls_port(self, options):
        """Return the TLS port, which applies only if TLS is enabled."""
        return parse_integer_or_default(
            self.values.get("redis_tls_port"),
            parse_integer_or_default(self.get("redis_port", options), 0) + TLS_PORT_OFFSET,
        )

    def get_port_for_local_services(self, options):
        """Return the port that local services connect to."""
        return (
            self.get_tls_port(options)
            if self.get_tls_setting() == "required"
            else parse_integer_or_default(self.get("redis_port", options), 6379)
        )

    def get_sentinel_tls_port(self, options):
        return parse_integer_or_default(
            self.values.get("redis_sentinel_tls_port"),
            parse_integer_or_default(self.get("redis_sentinel_port", options), 0) + TLS_PORT_OFFSET,
        )

    def get_cluster_bus_port(self, options):
        """Return the cluster bus port, or 0 outside cluster mode."""
        if not modes.get_mode_by_name(self.get_redis_mode()).has_slots:
            return 0
        return (
            parse_integer_or_default(self.get_merged_directives().get("cluster-port"), 0)
            or parse_integer_or_default(self.get("redis_port", options), 0) + BUS_PORT_OFFSET
        )

    def get_maxmemory_bytes(self):
        """Return maxmemory in bytes, or 0 if the value is invalid. Other validation reports the invalid value."""
        try:
            return parse_size(self.get_merged_directives().get("maxmemory") or 0)
        except ValueError:
            return 0

    def get_sentinel_auth_password(self):
        """Return the password of the Sentinel's clients: "" for anonymous discovery, or None if it is missing."""
        if boolean(self.values.get("redis_sentinel_anonymous_discovery"), strict=False):
            return ""
        return self.values.get("redis_sentinel_password", self.values.get("redis_password"))

    def get_directives_by_config_variable(self):
        """Return {variable: directives} for redis_config, redis_group_config and redis_host_config, if set."""
        return {name: self.values[name] for name in LAYERS if isinstance(self.values.get(name), dict)}

    def locate_setting_in_inventory(self, name):
        """Return where a variable or directive is defined, as (label with file and line, whether it is set)."""
        if name in self.values:
            return format_variable_with_location(self, name), True
        for layer in reversed(LAYERS):
            if name in self.get_directives_by_config_variable().get(layer, {}):
                return format_variable_with_location(self, (layer, name), f"{name} in {layer}"), True
        return name, False

    def get_merged_directives(self):
        """Return the default redis.conf directives merged with the inventory's. Computed directives are omitted."""
        merged = {**self.baseline, **self.mode_baseline.get(self.get_redis_mode(), {}), **self.baseline_overrides}
        for values in self.get_directives_by_config_variable().values():
            merged.update(values)
        return merged
