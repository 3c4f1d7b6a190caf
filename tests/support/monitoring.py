"""The monitored machines of an inventory, and queries to their Prometheus server.

Expected values are derived from the inventory and the role's defaults, independently of the role's code.
"""

import functools
import json
import shlex
from urllib.parse import quote

import yaml
from inventory import ROOT, connect_over_ssh, read_host_vars

PREFIXES = ("monitoring_", "redis_", "citus_", "firewall_")
GROUPS = ("redis", "redis_sentinel", "citus", "citus_etcd", "monitoring")
SENTINELS = "sentinel"
FETCH = "import sys, urllib.request as u; sys.stdout.write(u.urlopen(sys.argv[1], timeout=20).read().decode())"


def read_machines(inventory):
    """Return the machines by the name of their inventory host that sorts first, or {} if monitoring is disabled."""
    hosts_by_group = {group: read_host_vars(inventory, group, "monitoring", PREFIXES) for group in GROUPS}
    machines = {}
    is_enabled = any(
        host_vars.get("cistern_monitoring") and (group == "monitoring" or host_vars["monitoring_external_addresses"])
        for group, hosts in hosts_by_group.items()
        for host_vars in hosts.values()
    )
    for group in GROUPS if is_enabled else ():
        for name, host_vars in hosts_by_group[group].items():
            address = host_vars.get("ansible_host", name)
            machine = machines.setdefault(address, Machine(name, host_vars))
            machine.hosts.setdefault(name, host_vars)
            machine.groups.setdefault(group, []).append(name)
            machine.name = min(machine.name, name)
    return {machine.name: machine for machine in machines.values()}


class Machine:
    """A machine. `groups` is {group: inventory hosts} and `units` is {monitoring unit: (address, port)}."""

    def __init__(self, name, host_vars):
        self.name, self.vars, self.hosts, self.groups = name, host_vars, {}, {}
        self.address = host_vars.get("ansible_host", name)

    def __repr__(self):
        return self.name

    @functools.cached_property
    def host(self):
        return connect_over_ssh(self.vars, self.address)

    def run(self, command):
        """Run a shell command as root, require success and return its output."""
        return self.host.check_output(command)

    @property
    def runs_prometheus(self):
        return "monitoring" in self.groups

    @property
    def units(self):
        host_vars = self.vars
        address = (
            host_vars["monitoring_address"]
            or host_vars.get("redis_address")
            or host_vars.get("citus_address")
            or self.address
        )
        units = {}
        if host_vars["monitoring_manage_node_exporter"]:
            units["prometheus-node-exporter.service"] = (address, host_vars["monitoring_node_exporter_port"])
        if {"redis", "redis_sentinel"} & set(self.groups):
            units["prometheus-redis-exporter.service"] = (address, host_vars["monitoring_redis_exporter_port"])
        if "citus" in self.groups:
            units["prometheus-postgres-exporter.service"] = (address, host_vars["monitoring_postgresql_exporter_port"])
        if self.runs_prometheus:
            bind = host_vars["monitoring_bind"]
            units["prometheus.service"] = (bind, host_vars["monitoring_prometheus_port"])
            units["prometheus-alertmanager.service"] = (bind, host_vars["monitoring_alertmanager_port"])
        return units

    @property
    def redis_addresses(self):
        """The non-loopback addresses on which the exporter connects to the machine's Redis servers."""
        binds = [
            host_vars[name][0]
            for host_vars in self.hosts.values()
            for name in ("redis_bind", "redis_sentinel_bind")
            if host_vars.get(name) and {"redis", "redis_sentinel"} & set(self.groups)
        ]
        return {each.lstrip("-") for each in binds} - {"127.0.0.1", "::1", "0.0.0.0", "::", "*"}

    def fetch(self, unit, path):
        """Return the body of an HTTP request to one of the units, sent from the machine itself."""
        address, port = self.units[unit]
        address = {"0.0.0.0": "127.0.0.1", "::": "::1"}.get(address, address)
        url_host = f"[{address}]" if ":" in address else address
        return self.run(shlex.join(["python3", "-c", FETCH, f"http://{url_host}:{port}{path}"]))

    def prometheus(self, path):
        return json.loads(self.fetch("prometheus.service", f"/api/v1/{path}"))["data"]

    def query(self, expression):
        """Return [(labels, value)]."""
        found = self.prometheus(f"query?query={quote(expression)}")["result"]
        return [(each["metric"], float(each["value"][1])) for each in found]

    def targets(self):
        """Return {(job, instance): health}."""
        found = self.prometheus("targets?state=active")["activeTargets"]
        return {(each["labels"]["job"], each["labels"]["instance"]): each["health"] for each in found}


def list_expected_targets(machines, server):
    """Return the set of (job, instance) that a Prometheus server must scrape."""
    targets = {("prometheus", server.groups["monitoring"][0]), ("alertmanager", server.groups["monitoring"][0])}
    for machine in machines.values():
        targets.add(("node", machine.name))
        targets |= {("redis", name) for name in machine.groups.get("redis", [])}
        nodes = machine.groups.get("citus", [])
        targets |= {("postgresql", name) for name in nodes[:1]}
        targets |= {("patroni", name) for name in nodes if machine.hosts[name].get("citus_ha")}
        targets |= {("etcd", name) for name in machine.groups.get("citus_etcd", [])}
        replicated = [name for name in machine.groups.get("redis", []) if _get_redis_mode(machine, name) == SENTINELS]
        sentinel_hosts = machine.groups.get("redis_sentinel", [])[:1] or replicated[:1]
        targets |= {(SENTINELS, name) for name in sentinel_hosts if machine.hosts[name]["monitoring_scrape_sentinels"]}
    return targets


def list_proxy_targets(inventory):
    """Return the set of (job, instance) for the application hosts that have a proxy."""
    hosts = read_host_vars(inventory, "app", "redis_proxy", ("redis_proxy_", "citus_proxy_"))
    return {
        ("proxy", name) for name, own in hosts.items() if own["redis_proxy_listeners"] or own.get("citus_proxy_port")
    }


def _get_redis_mode(machine, name):
    return machine.hosts[name].get("redis_mode", "standalone")


def read_default_thresholds():
    """Return the role's default alert thresholds."""
    return yaml.safe_load((ROOT / "plugins/plugin_utils/monitoring/data/thresholds.yml").read_text(encoding="utf-8"))
