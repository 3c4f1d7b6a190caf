"""Validate what the inventory declares of monitoring, before a machine is touched."""

import re

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.cistern.core.plugins.module_utils.host.endpoint import is_loopback
from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.plugin_utils.cache import policy as cache_policy
from ansible_collections.cistern.core.plugins.plugin_utils.citus import node as citus_node
from ansible_collections.cistern.core.plugins.plugin_utils.citus import schema as citus_schema
from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files
from ansible_collections.cistern.core.plugins.plugin_utils.common.check import InventoryCheck
from ansible_collections.cistern.core.plugins.plugin_utils.common.validation import integer
from ansible_collections.cistern.core.plugins.plugin_utils.host import claims as host_claims
from ansible_collections.cistern.core.plugins.plugin_utils.model.monitoring import THRESHOLDS
from ansible_collections.cistern.core.plugins.plugin_utils.monitoring import host as monitoring_host
from ansible_collections.cistern.core.plugins.plugin_utils.monitoring import inventory as monitoring_inventory
from ansible_collections.cistern.core.plugins.plugin_utils.redis import advisories as redis_advisories
from ansible_collections.cistern.core.plugins.plugin_utils.redis import certificates as redis_certificates
from ansible_collections.cistern.core.plugins.plugin_utils.redis import deployments as redis_deployments
from ansible_collections.cistern.core.plugins.plugin_utils.redis import directives as redis_directives
from ansible_collections.cistern.core.plugins.plugin_utils.redis import instance as redis_instance
from ansible_collections.cistern.core.plugins.plugin_utils.redis import schema as redis_schema
from ansible_collections.cistern.core.plugins.plugin_utils.redis import tls as redis_tls


class ActionModule(InventoryCheck):
    """Returns what each machine runs, the targets, and what is to be known of deployments, instances, key families and
    holes of Redis.
    """

    ROLE = "monitoring"

    def validate(self):
        if errors := self._check_opt_in():
            return errors, [], None
        groups = self.vars["groups"]
        instances = {name: self._instance(name) for name in groups.get("redis", [])}
        instances = {name: each for name, each in instances.items() if each.values.get("redis_deployment")}
        sentinel_hosts = [instances.get(name) or self._instance(name) for name in groups.get("redis_sentinel", [])]
        deployments = redis_deployments.deployments(list(instances.values()), sentinel_hosts, redis_schema.options())
        known = {**{each.name: each for each in sentinel_hosts}, **instances}
        levels = {name: each["tls"] for name, each in deployments.items()}
        sentinels = {
            name: self._sentinel(known[name], levels[each["deployments"][0]])
            for name, each in redis_deployments.sentinels(deployments).items()
        }
        names = self.inventory.servers
        hosts = [
            self._host(name, instances, sentinels, levels)._replace(shown=redis_certificates.shown(name, deployments))
            for name in names
        ]
        options = role_files.options("monitoring")
        errors = monitoring_inventory.check(hosts, options, THRESHOLDS)
        warnings = monitoring_inventory.notes(hosts, self.vars["ansible_play_hosts_all"])
        return (
            errors,
            warnings,
            lambda: {
                "machines": monitoring_inventory.runs(hosts, options, self.vars["ansible_play_hosts_all"]),
                "claims": host_claims.of_monitoring(hosts, options),
                "targets": monitoring_inventory.targets(hosts, options),
                "prometheus_addresses": sorted({host.address() for host in hosts if host.watches}),
                "deployments": [self._deployment(name, each, instances) for name, each in deployments.items()],
                "instances": [{"host": host.name, **host.instance} for host in hosts if host.instance],
                "families": self._families(groups.get("redis", [])),
                "advisories": {**redis_advisories.load(), "date": str(redis_advisories.load()["date"])},
                "open_buses": self._open_buses(names, deployments),
                "backs_up_citus": any(host.node and host.node["backup"] for host in hosts),
            },
        )

    def _check_opt_in(self):
        names = dict.fromkeys([self.vars.name, *self.inventory.servers])
        if missing := [name for name in names if not self.inventory[name].get_opt_in("cistern_monitoring")]:
            return [
                "[MONITORING_NOT_ENABLED] cistern_monitoring: must be true for Cistern to manage Prometheus and the "
                f"exporters. Set it for all hosts, in group_vars/all [{', '.join(missing)}]"
            ]
        if not self.inventory.groups["monitoring"] and not boolean(self._task.args.get("removing", False)):
            return [
                "[INVENTORY_GROUP_MISSING] cistern_monitoring: is true, but the group monitoring has no hosts. Add the "
                "host that will run Prometheus, or name its group in cistern_groups"
            ]
        return []

    def _open_buses(self, names, deployments):
        """Return the hosts on machines where others than the nodes of a cluster reach its bus."""
        machines = {self.inventory.machine(name) for name in redis_advisories.open_buses(deployments)}
        return [name for name in names if self.inventory.machine(name) in machines]

    def _instance(self, name):
        """Return a host of Redis with what its machine has reported in this run: how far TLS is introduced there."""
        reported = self.inventory.get_result(name, "__redis_observed") or self.inventory.get_result(name, "__observed")
        return redis_instance.read(self.inventory, name, observed=reported)

    def _sentinel(self, instance, level):
        bind = instance.values.get("redis_sentinel_bind")
        address = monitoring_host.reachable(bind if isinstance(bind, list) else [])
        options = redis_schema.options()
        if redis_tls.links(level):
            return f"rediss://{_named(instance, instance.sentinel_bind())}:{instance.sentinel_tls_port(options)}"
        return f"redis://{address}:{instance.get('redis_sentinel_port', options)}"

    def _host(self, name, instances, sentinels, levels):
        instance, host_vars = instances.get(name), self.vars["hostvars"][name]
        level = levels.get(instance.values["redis_deployment"], redis_tls.OFF) if instance else ""
        machine, defined = self.inventory.machine(name), host_vars.select_defined(("redis_address", "citus_address"))
        addresses = [host_vars[variable] for variable in ("redis_address", "citus_address") if variable in defined]
        return monitoring_host.Host(
            name=name,
            machine=machine,
            **self.inventory.read(name, "monitoring", ("monitoring_",), monitoring_host.LAYERS),
            fallback=next(filter(None, addresses), machine[0]),
            watches=name in self.vars["groups"].get("monitoring", []),
            instance=self._of_redis(instance, level) if instance else None,
            sentinel=sentinels.get(name) if self._scrapes_sentinel(name) else None,
            node=self._node(name) if name in self.vars["groups"].get("citus", []) else None,
        )

    def _of_redis(self, instance, level):
        settings, options = instance.directives(), redis_schema.options()
        address = monitoring_host.reachable(instance.bind())
        uri = f"redis://{address}:{instance.get('redis_port', options)}"
        if redis_tls.links(level):
            uri = f"rediss://{_named(instance, instance.bind())}:{instance.tls_port(options)}"
        return {
            "deployment": instance.values["redis_deployment"],
            "uri": uri,
            "max_clients": integer(settings.get("maxclients"), 10000),
            "snapshots": int(settings.get("save") not in (None, "", [])),
        }

    def _scrapes_sentinel(self, name):
        read = self.inventory.read(name, "monitoring", ("monitoring_sentinels",), ())
        return boolean(read["values"].get("monitoring_sentinels", True), strict=False)

    def _node(self, name):
        node = citus_node.read(self.inventory, name)
        if node.get("citus_node_state", citus_schema.options()) == "absent":
            return None
        database = node.get("citus_database", citus_schema.options())
        backup = bool(node.values.get("citus_backup"))
        return {**node.endpoint(citus_schema.options()), "database": database, "backup": backup}

    def _deployment(self, name, deployment, instances):
        members = [instances[node["host"]] for node in deployment["nodes"]]
        hosts = [each["host"] for each in deployment["sentinels"]]
        mode = modes.of_deployment(deployment)
        scraped = mode.has_sentinels and all(map(self._scrapes_sentinel, hosts))
        schema = redis_schema.load()
        settings = {redis_directives.canonical(key, schema): value for key, value in members[0].directives().items()}
        return {
            "name": name,
            # Matches the labels "instance;master_name" of a monitor that is not named after its deployment.
            "monitor_pattern": "|".join(
                re.escape(f"{host};{deployment['monitor']}") for host in hosts if deployment["monitor"] != name
            ),
            "replicas": len(members) - 1 if mode.replicated else 0,
            "nodes": len(members) if mode.has_slots else 0,
            "shard_replicas": deployment.get("replicas", 0),
            "min_replicas": integer(settings.get("min-replicas-to-write"), 0),
            "max_lag": integer(settings.get("min-replicas-max-lag"), 10),
            "sentinels": len(deployment["sentinels"]) if scraped else 0,
            "backup": bool(members[0].values.get("redis_backup")),
        }

    def _families(self, names):
        """Return {deployment, family, ttl} of each key family; what is wrong with them is told by cache_check."""
        baseline = cache_policy.BASELINE
        hosts = [
            cache_policy.Host(
                name=name,
                deployment=self.vars["hostvars"][name].get("redis_deployment", ""),
                **self.inventory.read(name, "cache", ("cache_",), cache_policy.LAYERS),
            )
            for name in names
        ]
        policies, _errors = cache_policy.check(
            [host for host in hosts if host.deployment], role_files.options("cache"), baseline
        )
        return [
            {"deployment": deployment, "family": family, "ttl": each["ttl"]}
            for deployment, policy in policies.items()
            for family, each in policy["families"].items()
        ]


def _named(instance, bind):
    """Return where a server of an instance's host is reached in the name that its certificate has for sure."""
    return monitoring_host.reachable(bind if all(map(is_loopback, bind)) else [str(instance.address())])
