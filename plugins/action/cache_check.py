"""Validate what the inventory declares of caches, before a machine is touched."""

import os

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.plugin_utils.cache import hash_tags
from ansible_collections.cistern.core.plugins.plugin_utils.cache import policy as cache_policy
from ansible_collections.cistern.core.plugins.plugin_utils.cache import warming as cache_warming
from ansible_collections.cistern.core.plugins.plugin_utils.citus import node as citus_node
from ansible_collections.cistern.core.plugins.plugin_utils.citus import schema as citus_schema
from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files
from ansible_collections.cistern.core.plugins.plugin_utils.common.check import InventoryCheck
from ansible_collections.cistern.core.plugins.plugin_utils.common.validation import integer
from ansible_collections.cistern.core.plugins.plugin_utils.model import cache  # noqa: F401 - compiled before forking
from ansible_collections.cistern.core.plugins.plugin_utils.redis import instance as redis_instance
from ansible_collections.cistern.core.plugins.plugin_utils.redis import schema as redis_schema


class ActionModule(InventoryCheck):
    """Returns those of all deployments, whatever hosts this run is limited to.

    `policies` are {deployment: policy}, `instances` {host: {deployment, name, addresses, port, at}}: where each
    instance of them listens on its own machine, its first address first, and `at` {address, port} where the others
    reach it. `databases` are {host: where its queries go}.
    """

    ROLE = "cache"

    def validate(self):
        names = self.inventory.groups["redis"]
        hosts = [host for host in (self._host(name) for name in names) if host.deployment]
        cluster = self._cluster()
        policies, errors = cache_policy.check(hosts, role_files.options("cache"), cache_policy.BASELINE, cluster)
        errors = errors or [text for policy in policies.values() for text in _absent(policy)]
        return (
            errors,
            [] if errors else list(self._warnings(hosts, policies)),
            lambda: {
                "policies": policies,
                "instances": {host.name: self._instance(host) for host in hosts},
                "members": {
                    name: {"instances": [host.name for host in hosts if host.deployment == name]} for name in policies
                },
                "databases": {
                    host.name: cache_warming.database(host.values, cluster)
                    for host in hosts
                    if host.deployment in policies
                },
            },
        )

    def _warnings(self, hosts, policies):
        """Yield what the application of a cluster has to know; told where it is wanted, as it stays so."""
        if not boolean(self._task.args.get("hash_tags", False)):
            return
        divided = {host.deployment for host in hosts if modes.of(self.inventory[host.name]["redis_mode"]).has_slots}
        for name, policy in policies.items():
            text = hash_tags.warning(policy) if name in divided else None
            if text:
                yield text

    def _cluster(self):
        """Return where the Citus of the inventory is reached: {host, port, name, ca}, {} where it has none."""
        names = self.inventory.groups["citus_coordinator"][:1]
        for name in names:
            node = citus_node.read(self.inventory, name)
            options = citus_schema.options()
            database = {"host": str(node.address()), "port": integer(node.get("citus_port", options), 5432)}
            return {**database, "name": node.get("citus_database", options), "ca": f"{node.authority}/ca.crt"}
        return {}

    def _host(self, name):
        deployment = str(self.inventory[name]["redis_deployment"])
        read = self.inventory.read(name, "cache", ("cache_",), cache_policy.LAYERS)
        return cache_policy.Host(name=name, deployment=deployment, **read)

    def _instance(self, host):
        read = self.inventory.read(host.name, "redis", ("redis_",), ())
        machine = self.inventory.machine(host.name)
        instance = redis_instance.Instance(name=host.name, machine=machine, baseline={}, **read)
        options = redis_schema.options()
        port, announced = instance.own_port(options), integer(instance.values.get("redis_announce_port"), 0)
        return {
            "deployment": host.deployment,
            "name": instance.get("redis_instance", options),
            "addresses": instance.bind(),
            "port": port,
            "at": {"address": str(instance.address()), "port": announced or port},
        }


def _absent(policy):
    """Yield what a family is warmed from and is not on the controller."""
    for name, family in policy["families"].items():
        path = (family["warm"] or {}).get("file")
        if path and not os.path.isfile(path):
            yield f"[CACHE_WARM_FILE_MISSING] {name} in cache_families: warm file: there is no {path} on this machine"
