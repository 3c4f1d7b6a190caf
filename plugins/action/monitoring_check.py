"""Validate the monitoring variables on the controller, before any host is changed."""

import re

from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils.host.endpoint import is_loopback
from ..module_utils.redis import modes
from ..plugin_utils.cache import policy as cache_policy
from ..plugin_utils.citus import groups as citus_groups
from ..plugin_utils.citus import node as citus_node
from ..plugin_utils.citus import schema as citus_schema
from ..plugin_utils.common import role_files
from ..plugin_utils.common.check import InventoryCheck
from ..plugin_utils.common.validation import parse_integer_or_default
from ..plugin_utils.host import claims
from ..plugin_utils.model.monitoring import THRESHOLDS
from ..plugin_utils.monitoring import host as monitoring_host
from ..plugin_utils.monitoring import inventory
from ..plugin_utils.redis import certificates, directives, instance, tls
from ..plugin_utils.redis import deployments as redis_deployments
from ..plugin_utils.redis import schema as redis_schema


class ActionModule(InventoryCheck):
    """Validates the monitoring variables, and returns the exporters, scrape targets and data for the alert rules.

    The data lists the deployments, instances and cache key families.
    """

    ROLE = "monitoring"

    def validate(self):
        if errors := self._check_monitoring_is_enabled():
            return errors, [], None
        groups = self.vars["groups"]
        instances = {name: self._read_redis_instance(name) for name in groups.get("redis", [])}
        instances = {name: each for name, each in instances.items() if each.values.get("redis_deployment")}
        sentinel_hosts = [
            instances.get(name) or self._read_redis_instance(name) for name in groups.get("redis_sentinel", [])
        ]
        deployments = redis_deployments.build_deployments(
            list(instances.values()), sentinel_hosts, redis_schema.load_role_argument_spec()
        )
        known = {**{each.name: each for each in sentinel_hosts}, **instances}
        levels = {name: each["tls"] for name, each in deployments.items()}
        sentinels = {
            name: self._format_sentinel_uri(known[name], levels[each["deployments"][0]])
            for name, each in redis_deployments.list_sentinels(deployments).items()
        }
        names = self.inventory.servers
        hosts = [
            self._read_host_monitoring_settings(name, instances, sentinels, levels)._replace(
                shown=certificates.find_client_certificate(name, deployments)
            )
            for name in names
        ]
        options = role_files.load_role_argument_spec("monitoring")
        errors = inventory.validate_monitoring_variables(hosts, options, THRESHOLDS)
        warnings = inventory.list_warnings(hosts, self.vars["ansible_play_hosts_all"])
        return (
            errors,
            warnings,
            lambda: {
                "machines": inventory.assign_monitoring_services_to_hosts(
                    hosts, options, self.vars["ansible_play_hosts_all"]
                ),
                "claims": claims.list_required_monitoring_resources(hosts, options),
                "targets": inventory.build_scrape_targets(hosts, options),
                "prometheus_addresses": sorted({host.get_address() for host in hosts if host.watches}),
                "deployments": [self._describe_deployment(name, each, instances) for name, each in deployments.items()],
                "instances": [{"host": host.name, **host.instance} for host in hosts if host.instance],
                "families": self._list_cache_key_families(groups.get("redis", [])),
                "backs_up_citus": any(host.node and host.node["backup"] for host in hosts),
            },
        )

    def _check_monitoring_is_enabled(self):
        names = dict.fromkeys([self.vars.name, *self.inventory.servers])
        if missing := [name for name in names if not self.inventory[name].get_optional_boolean("cistern_monitoring")]:
            return [
                "[MONITORING_NOT_ENABLED] cistern_monitoring: must be true for Cistern to manage Prometheus and the "
                f"exporters. Set it for all hosts, in group_vars/all [{', '.join(missing)}]"
            ]
        if not self.inventory.groups["monitoring"] and not boolean(self._task.args.get("removing", False)):
            return [
                "[INVENTORY_GROUP_MISSING] cistern_monitoring: is true, but the group monitoring has no hosts. Add "
                "the host that will run Prometheus to that group, or select another group with cistern_groups"
            ]
        return []

    def _read_redis_instance(self, name):
        """Return the Redis variables of host `name` as an Instance, with the host's current TLS state if known."""
        reported = self.inventory.get_registered_result(
            name, "__redis_observed"
        ) or self.inventory.get_registered_result(name, "__observed")
        return instance.read_instance_from_inventory(self.inventory, name, observed=reported)

    def _format_sentinel_uri(self, instance, level):
        bind = instance.values.get("redis_sentinel_bind")
        address = monitoring_host.format_url_host_from_bind_addresses(bind if isinstance(bind, list) else [])
        options = redis_schema.load_role_argument_spec()
        if tls.has_tls_between_servers(level):
            address = _select_tls_address(instance, instance.list_sentinel_bind_addresses())
            return f"rediss://{address}:{instance.get_sentinel_tls_port(options)}"
        return f"redis://{address}:{instance.get('redis_sentinel_port', options)}"

    def _read_host_monitoring_settings(self, name, instances, sentinels, levels):
        instance, host_vars = instances.get(name), self.vars["hostvars"][name]
        level = levels.get(instance.values["redis_deployment"], tls.OFF) if instance else ""
        machine, defined = (
            self.inventory.get_ssh_address_and_port(name),
            host_vars.select_user_defined_variables(("redis_address", "citus_address")),
        )
        addresses = [host_vars[variable] for variable in ("redis_address", "citus_address") if variable in defined]
        return monitoring_host.Host(
            name=name,
            machine=machine,
            **self.inventory.read(name, "monitoring", ("monitoring_",), monitoring_host.LAYERS),
            fallback=next(filter(None, addresses), machine[0]),
            watches=name in self.vars["groups"].get("monitoring", []),
            instance=self._describe_redis_scrape_target(instance, level) if instance else None,
            sentinel=sentinels.get(name) if self._is_sentinel_scraped(name) else None,
            node=self._describe_citus_node(name) if name in self.vars["groups"].get("citus", []) else None,
        )

    def _describe_redis_scrape_target(self, instance, level):
        settings, options = instance.get_merged_directives(), redis_schema.load_role_argument_spec()
        address = monitoring_host.format_url_host_from_bind_addresses(instance.list_bind_addresses())
        uri = f"redis://{address}:{instance.get('redis_port', options)}"
        if tls.has_tls_between_servers(level):
            tls_address = _select_tls_address(instance, instance.list_bind_addresses())
            uri = f"rediss://{tls_address}:{instance.get_tls_port(options)}"
        return {
            "deployment": instance.values["redis_deployment"],
            "uri": uri,
            "max_clients": parse_integer_or_default(settings.get("maxclients"), 10000),
            "snapshots": int(settings.get("save") not in (None, "", [])),
        }

    def _is_sentinel_scraped(self, name):
        read = self.inventory.read(name, "monitoring", ("monitoring_scrape_sentinels",), ())
        return boolean(read["values"].get("monitoring_scrape_sentinels", True), strict=False)

    def _describe_citus_node(self, name):
        node = citus_node.read_node_from_inventory(self.inventory, name)
        if node.get("citus_node_state", citus_schema.load_role_argument_spec()) == "absent":
            return None
        database = node.get("citus_database", citus_schema.load_role_argument_spec())
        backup = bool(node.values.get("citus_backup"))
        config = node.values.get("citus_patroni_config")
        patroni = citus_groups.merge_patroni_config(config if isinstance(config, dict) else {})
        return {
            **node.describe_endpoint(citus_schema.load_role_argument_spec()),
            "database": database,
            "backup": backup,
            "is_synchronous": patroni["synchronous_mode"],
        }

    def _describe_deployment(self, name, deployment, instances):
        members = [instances[node["host"]] for node in deployment["nodes"]]
        hosts = [each["host"] for each in deployment["sentinels"]]
        mode = modes.get_deployment_mode(deployment)
        scraped = mode.has_sentinels and all(map(self._is_sentinel_scraped, hosts))
        schema = redis_schema.load_directives()
        settings = {
            directives.get_canonical_name(key, schema): value
            for key, value in members[0].get_merged_directives().items()
        }
        return {
            "name": name,
            # Matches the labels "instance;master_name" of a monitor that is not named after its deployment.
            "monitor_pattern": "|".join(
                re.escape(f"{host};{deployment['monitor']}") for host in hosts if deployment["monitor"] != name
            ),
            "replicas": len(members) - 1 if mode.replicated else 0,
            "nodes": len(members) if mode.has_slots else 0,
            "shard_replicas": deployment.get("replicas", 0),
            "min_replicas": parse_integer_or_default(settings.get("min-replicas-to-write"), 0),
            "max_lag": parse_integer_or_default(settings.get("min-replicas-max-lag"), 10),
            "sentinels": len(deployment["sentinels"]) if scraped else 0,
            "backup": bool(members[0].values.get("redis_backup")),
        }

    def _list_cache_key_families(self, names):
        """Return {deployment, family, ttl} for each cache key family. Validation errors are left to cache_check."""
        baseline = cache_policy.BASELINE
        hosts = [
            cache_policy.Host(
                name=name,
                deployment=self.vars["hostvars"][name].get("redis_deployment", ""),
                **self.inventory.read(name, "cache", ("cache_",), cache_policy.LAYERS),
            )
            for name in names
        ]
        policies, _errors = cache_policy.resolve_and_validate_policies(
            [host for host in hosts if host.deployment], role_files.load_role_argument_spec("cache"), baseline
        )
        return [
            {"deployment": deployment, "family": family, "ttl": each["ttl"]}
            for deployment, policy in policies.items()
            for family, each in policy["families"].items()
        ]


def _select_tls_address(instance, bind):
    """Return the address at which the exporter connects to Redis over TLS. The server's certificate must list it."""
    return monitoring_host.format_url_host_from_bind_addresses(
        bind if all(map(is_loopback, bind)) else [str(instance.get_address())]
    )
