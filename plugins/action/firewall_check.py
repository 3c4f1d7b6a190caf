"""Validate the firewall variables on the controller, before any host is changed."""

from ..plugin_utils.citus import etcd
from ..plugin_utils.citus import node as citus_node
from ..plugin_utils.citus import schema as citus_schema
from ..plugin_utils.common import role_files
from ..plugin_utils.common.check import InventoryCheck
from ..plugin_utils.common.validation import parse_integer_or_default
from ..plugin_utils.firewall import port_rules
from ..plugin_utils.host import claims as host_claims
from ..plugin_utils.model import firewall  # noqa: F401 - compiled before forking
from ..plugin_utils.monitoring import host as monitoring_host
from ..plugin_utils.redis import deployments as redis_deployments
from ..plugin_utils.redis import instance, schema

# Protect both the plain and the TLS port: a server may use either while TLS is being enabled or disabled.
TLS_COUNTERPARTS = {
    "redis_port": ("redis_tls_port", instance.Instance.get_tls_port),
    "redis_sentinel_port": ("redis_sentinel_tls_port", instance.Instance.get_sentinel_tls_port),
}


class ActionModule(InventoryCheck):
    """Validates the firewall variables and returns the ports to protect on each machine, regardless of --limit."""

    ROLE = "firewall"

    def validate(self):
        self._groups = {name: self.vars["groups"].get(name, []) for name in ("redis", "citus", "app", "monitoring")}
        self._groups["citus_etcd"] = self.vars["groups"].get("citus_etcd", [])
        self._etcd_members = self._read_etcd_members()
        sentinel_hosts = self.vars["groups"].get("redis_sentinel", [])
        instances = {
            name: instance.read_instance_from_inventory(self.inventory, name)
            for name in dict.fromkeys([*self._groups["redis"], *sentinel_hosts])
        }
        redis_hosts = (
            [instances[name] for name in self._groups["redis"]],
            [instances[name] for name in sentinel_hosts],
        )
        deployments = redis_deployments.build_deployments(*redis_hosts, schema.load_role_argument_spec())
        claims = host_claims.list_required_redis_resources(*redis_hosts, deployments, schema.load_role_argument_spec())
        names = dict.fromkeys([*instances, *(name for group in self._groups.values() for name in group)])
        # A host that is being uninstalled is in no group. It has no ports, so the role removes its rules.
        names |= self.inventory.firewall_hosts
        monitoring = self._describe_monitoring_ports(names, claims)
        hosts = [
            self._read_host_firewall_settings(name, instances.get(name), deployments, claims, monitoring)
            for name in names
        ]
        options = role_files.load_role_argument_spec("firewall")
        # Application hosts are only clients: the role does not contact them.
        servers = self.inventory.firewall_hosts
        play_hosts = servers.keys() & self.vars["ansible_play_hosts"]

        def build_result():
            machines = port_rules.build_port_rules(hosts, options, play_hosts)
            return {"machines": {name: machine for name, machine in machines.items() if name in servers}}

        return port_rules.validate_firewall_variables(hosts, options), [], build_result

    def _read_etcd_members(self):
        """Return {host: etcd member settings}, or {} if Cistern does not provision etcd.

        Errors in the etcd variables are ignored here, because the citus_check action reports them.
        """
        nodes = self._groups["citus"] if self._groups["citus_etcd"] else []
        has_ha = any(self.inventory[name].get_optional_boolean("citus_ha") for name in nodes)
        return {member["name"]: member for member in etcd.read_members(self.inventory)[0]} if has_ha else {}

    def _describe_monitoring_ports(self, names, claims):
        """Return {host: {address, ports}} of the monitoring services, or {} if monitoring is disabled."""
        if not self._groups["monitoring"]:
            return {}
        hosts = [
            monitoring_host.Host(
                name=name,
                machine=self.inventory.get_ssh_address_and_port(name),
                **self.inventory.read(name, "monitoring", ("monitoring_",), monitoring_host.LAYERS),
                fallback=self.inventory.get_ssh_address_and_port(name)[0],
                instance=claims.get(name),
                node={"host": name} if name in self._groups["citus"] else None,
            )
            for name in names
            if name in claims or name in [*self._groups["citus"], *self._groups["monitoring"]]
        ]
        of_hosts = host_claims.list_required_monitoring_resources(
            hosts, role_files.load_role_argument_spec("monitoring")
        )
        return {host.name: {"address": host.get_address(), "ports": of_hosts[host.name]["ports"]} for host in hosts}

    def _read_host_firewall_settings(self, name, instance, deployments, claims, monitoring):
        addresses, ports, networks = (
            [self.inventory.get_ssh_address_and_port(name)[0]],
            list(claims.get(name, {}).get("ports", [])),
            {},
        )
        if instance:
            addresses += [instance.get_address(), instance.get_merged_directives().get("bind-source-addr") or ""]
            for variable, port in [
                TLS_COUNTERPARTS[each["variable"]] for each in ports if each["variable"] in TLS_COUNTERPARTS
            ]:
                ports.append(
                    {"variable": variable, "port": port(instance, schema.load_role_argument_spec()), "spare": True}
                )
        if member := self._etcd_members.get(name):
            addresses.append(member["address"])
            ports += [{"variable": f"etcd_{key}", "port": member[key]} for key in ("client_port", "peer_port")]
        if name in monitoring:
            addresses.append(monitoring[name]["address"])
            ports += monitoring[name]["ports"]
        if name in self._groups["citus"]:
            # A node that is being removed keeps serving until it is drained.
            node, options = (
                citus_node.read_node_from_inventory(self.inventory, name),
                citus_schema.load_role_argument_spec(),
            )
            addresses.append(node.get_address())
            ports.append(
                {"variable": "citus_port", "port": parse_integer_or_default(node.get("citus_port", options), 5432)}
            )
            if node.has_ha():
                api_port = parse_integer_or_default(node.get("citus_patroni_port", options), 8008)
                ports.append({"variable": "citus_patroni_port", "port": api_port})
            networks = {"citus_port": _list_pg_hba_client_networks(node)}
            if port := node.get_pgbouncer_port(options):
                ports.append({"variable": "citus_pgbouncer_port", "port": port})
                networks["citus_pgbouncer_port"] = node.values.get("citus_client_networks") or []
        return port_rules.Host(
            name=name,
            machine=self.inventory.get_ssh_address_and_port(name),
            addresses=addresses,
            ports=ports,
            callers=self._list_allowed_hosts(name, deployments),
            networks=networks,
            is_enabled=bool(self.inventory[name].get_optional_boolean("cistern_firewall")),
            **self.inventory.read(name, "firewall", ("firewall_",), ()),
        )

    def _list_allowed_hosts(self, name, deployments):
        """Return {port variable: names of the hosts that may connect to that port} for a host."""
        served, monitored = (
            [each for each in deployments.values() if name in {member["host"] for member in each[part]}]
            for part in ("nodes", "sentinels")
        )
        clients = [*_list_deployment_hosts(served), *self._groups["app"]]
        return {
            "redis_port": clients,
            **dict.fromkeys(("redis_tls_port", "tls-port"), clients),
            "etcd_client_port": [*self._groups["citus"], *self._groups["citus_etcd"]],
            "etcd_peer_port": self._groups["citus_etcd"],
            "cluster-port": [node["host"] for each in served for node in each["nodes"]],
            **dict.fromkeys(
                ("redis_sentinel_port", "redis_sentinel_tls_port"),
                [*_list_deployment_hosts(monitored), *self._groups["app"]],
            ),
            "citus_pgbouncer_port": [],
            "citus_port": self._groups["citus"],
            "citus_patroni_port": self._groups["citus"],
            **dict.fromkeys(monitoring_host.MACHINE_VARIABLES, self._groups["monitoring"]),
        }


def _list_deployment_hosts(deployments):
    return [member["host"] for each in deployments for member in [*each["nodes"], *each["sentinels"]]]


def _list_pg_hba_client_networks(node):
    """Return the client networks that pg_hba.conf admits, apart from the addresses of the Citus nodes themselves."""
    rules = [rule for rule in node.values.get("citus_hba") or [] if isinstance(rule, dict)]
    allowed = [rule["address"] for rule in rules if rule.get("address") and rule.get("method") != "reject"]
    users = [user for user in node.values.get("citus_users") or [] if isinstance(user, dict)]
    allowed += [network for user in users if user.get("state") != "absent" for network in user.get("networks") or []]
    return [*(node.values.get("citus_client_networks") or []), *allowed]
