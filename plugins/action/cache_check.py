"""Validate the cache variables on the controller, before any host is contacted."""

import os

from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils.redis import modes
from ..plugin_utils.cache import hash_tags, warming
from ..plugin_utils.cache import policy as cache_policy
from ..plugin_utils.citus import node as citus_node
from ..plugin_utils.citus import schema as citus_schema
from ..plugin_utils.common import role_files
from ..plugin_utils.common.check import InventoryCheck
from ..plugin_utils.common.validation import parse_integer_or_default
from ..plugin_utils.model import cache  # noqa: F401 - compiled before forking
from ..plugin_utils.redis import instance as redis_instance
from ..plugin_utils.redis import schema


class ActionModule(InventoryCheck):
    """Validates the cache variables and returns the cache configuration of all deployments, regardless of --limit.

    `policies` is {deployment: policy}. `instances` is {host: {deployment, name, addresses, port, at}}: `addresses` and
    `port` are for local connections, and `at` is the {address, port} for other hosts. `databases` is {host: connection
    options for cache warming queries}.
    """

    ROLE = "cache"

    def validate(self):
        names = self.inventory.groups["redis"]
        hosts = [host for host in (self._read_host_cache_settings(name) for name in names) if host.deployment]
        cluster = self._describe_citus_coordinator()
        policies, errors = cache_policy.resolve_and_validate_policies(
            hosts, role_files.load_role_argument_spec("cache"), cache_policy.BASELINE, cluster
        )
        errors = errors or [text for policy in policies.values() for text in _find_missing_warming_files(policy)]
        return (
            errors,
            [] if errors else list(self._find_cross_slot_warnings(hosts, policies)),
            lambda: {
                "policies": policies,
                "instances": {host.name: self._describe_redis_instance(host) for host in hosts},
                "members": {
                    name: {"instances": [host.name for host in hosts if host.deployment == name]} for name in policies
                },
                "databases": {
                    host.name: warming.resolve_source_database_settings(host.values, cluster)
                    for host in hosts
                    if host.deployment in policies
                },
            },
        )

    def _find_cross_slot_warnings(self, hosts, policies):
        """Yield a warning for each Redis Cluster with a cache invalidation event that deletes keys in several slots.

        The check runs only if the task sets `hash_tags: true`.
        """
        if not boolean(self._task.args.get("hash_tags", False)):
            return
        clusters = {
            host.deployment
            for host in hosts
            if modes.get_mode_by_name(self.inventory[host.name]["redis_mode"]).has_slots
        }
        for name, policy in policies.items():
            text = hash_tags.format_cross_slot_invalidation_warning(policy) if name in clusters else None
            if text:
                yield text

    def _describe_citus_coordinator(self):
        """Return the Citus coordinator's connection options, {host, port, name, ca}, or {} without a coordinator.

        With high availability, `host` and `port` are libpq's comma-separated lists of the coordinator's primary and
        standbys.
        """
        names = self.inventory.groups["citus_coordinator"]
        if not names:
            return {}
        nodes = [citus_node.read_node_from_inventory(self.inventory, name) for name in names]
        options = citus_schema.load_role_argument_spec()
        present = [node for node in nodes if node.has_ha() and node.get("citus_node_state", options) != "absent"]
        nodes = present or nodes[:1]
        ports = [parse_integer_or_default(node.get("citus_port", options), 5432) for node in nodes]
        return {
            "host": ",".join(str(node.get_address()) for node in nodes),
            "port": ports[0] if len(set(ports)) == 1 else ",".join(map(str, ports)),
            "name": nodes[0].get("citus_database", options),
            "ca": f"{nodes[0].authority}/ca.crt",
        }

    def _read_host_cache_settings(self, name):
        deployment = str(self.inventory[name]["redis_deployment"])
        read = self.inventory.read(name, "cache", ("cache_",), cache_policy.LAYERS)
        return cache_policy.Host(name=name, deployment=deployment, **read)

    def _describe_redis_instance(self, host):
        read = self.inventory.read(host.name, "redis", ("redis_",), ())
        machine = self.inventory.get_ssh_address_and_port(host.name)
        instance = redis_instance.Instance(name=host.name, machine=machine, baseline={}, **read)
        options = schema.load_role_argument_spec()
        port, announced = (
            instance.get_port_for_local_services(options),
            parse_integer_or_default(instance.values.get("redis_announce_port"), 0),
        )
        return {
            "deployment": host.deployment,
            "name": instance.get("redis_instance", options),
            "addresses": instance.list_bind_addresses(),
            "port": port,
            "at": {"address": str(instance.get_address()), "port": announced or port},
        }


def _find_missing_warming_files(policy):
    """Yield an error for each cache warming file that is missing on the controller."""
    for name, family in policy["families"].items():
        path = (family["warm"] or {}).get("file")
        if path and not os.path.isfile(path):
            yield (
                f"[CACHE_WARM_FILE_MISSING] {name} in cache_families: the warm file {path} does not exist on the "
                "controller"
            )
