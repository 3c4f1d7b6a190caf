"""The Sentinels of an inventory: their expected settings, and SSH and Redis connections to them.

Expected values are derived from the inventory and the role's defaults, independently of the role's code.
"""

import instances
import redis

INHERITED_VARIABLES = ("redis_tls", "redis_tls_clients", "redis_ca_dir")
BASELINE = {"down-after-milliseconds": 5000, "failover-timeout": 60000, "parallel-syncs": 1}


def read_sentinels(inventory):
    """Return the Sentinels by the name of their host."""
    hosts, instance_names, sentinel_names = _read_hosts(inventory)
    deployments = {}
    for host in [hosts[name] for name in instance_names]:
        if host.vars["redis_mode"] == "sentinel":
            deployments.setdefault(host.vars["redis_deployment"], []).append(host)
    result = {}
    for name, members in deployments.items():
        dedicated = [
            hosts[host] for host in sentinel_names if name in _list_monitored_deployments(hosts[host], deployments)
        ]
        machines = {host.address: host for host in reversed(members)}
        sentinels = dedicated or list(reversed(machines.values()))
        for host in sentinels:
            if host.name not in instance_names:
                # A dedicated Sentinel host uses the TLS settings of the deployments that it monitors.
                host.vars.update({variable: members[0].vars[variable] for variable in INHERITED_VARIABLES})
            sentinel = result.setdefault(host.name, Sentinel(host))
            sentinel.monitors[members[0].vars["redis_sentinel_master_name"] or name] = MonitoredDeployment(
                name, members, sentinels
            )
    return result


def _list_monitored_deployments(host, deployments):
    """Return the deployments that a redis_sentinel host monitors: the listed ones, else local ones, else all."""
    local = [name for name, members in deployments.items() if host.address in [each.address for each in members]]
    return host.vars["redis_sentinel_deployments"] or local or list(deployments)


def _read_hosts(inventory):
    """Return all hosts by name, the names of the instances, and those of the group redis_sentinel."""
    redis_hosts, sentinel_hosts = (
        instances.read_instances(inventory),
        instances.read_instances(inventory, "redis_sentinel"),
    )
    return {**sentinel_hosts, **redis_hosts}, list(redis_hosts), list(sentinel_hosts)


class MonitoredDeployment:
    """The expected state of a monitored deployment. Members and Sentinels are identified by (address, port)."""

    def __init__(self, name, members, sentinels):
        host_vars = members[0].vars
        self.name = name
        self.vars = host_vars
        self.members = {get_announced_endpoint(each, "redis_announce_port", each.port): each for each in members}
        self.sentinels = {
            get_announced_endpoint(each, "redis_sentinel_announce_port", each.sentinel_port) for each in sentinels
        }
        self.quorum = host_vars["redis_sentinel_quorum"] or len(sentinels) // 2 + 1
        self.settings = {**BASELINE, **host_vars["redis_sentinel_config"]}


def get_announced_endpoint(host, announced, port):
    """Return the announced (address, port). Host names are converted to lowercase."""
    return host.vars["redis_address"].lower(), int(host.vars[announced] or port)


class Sentinel:
    """A Sentinel. `monitors` is {master name: deployment}, and `redis()` returns a new client."""

    def __init__(self, host):
        self.name = host.name
        self.host = host
        self.vars = host.vars
        self.unit, self.conf = f"{host.flavor}-sentinel.service", f"/etc/{host.flavor}/sentinel.conf"
        self.place = get_announced_endpoint(host, "redis_sentinel_announce_port", host.sentinel_port)
        self.monitors = {}
        self._tunnel_instances = {}

    def __repr__(self):
        return self.name

    def run(self, command):
        """Run a shell command as root, require success and return its output."""
        return self.host.run(command)

    def redis(self, password=None, port=None):
        """Return a client that connects through an SSH tunnel, because the Sentinel may be unreachable directly."""
        port = port or self.host.sentinel_port
        if port not in self._tunnel_instances:
            port_variable = {"redis_tls_port" if self.host.requires_tls else "redis_port": port}
            host_vars = {**self.vars, "redis_bind": self.vars["redis_sentinel_bind"], **port_variable}
            self._tunnel_instances[port] = instances.Instance(self.name, host_vars)
        if password is None:
            password = "" if self.vars["redis_sentinel_anonymous_discovery"] else self.vars["redis_sentinel_password"]
        return self._tunnel_instances[port].redis(password=password, socket_timeout=5)

    def pid(self):
        return int(self.run(f"systemctl show --property MainPID --value {self.unit}"))

    def master(self, name, **options):
        """Return the SENTINEL MASTER reply as a dict."""
        reply = parse_fields(self.redis(**options).execute_command("SENTINEL", "MASTER", name))
        return {**reply, "ip": reply["ip"].lower()}

    def others(self, command, name, **options):
        """Return the SENTINEL REPLICAS or SENTINEL SENTINELS reply as {(address, port): fields}."""
        found = map(parse_fields, self.redis(**options).execute_command("SENTINEL", command, name))
        return {(each["ip"].lower(), int(each["port"])): each for each in found}

    def has_quorum(self, name, **options):
        try:
            return str(self.redis(**options).execute_command("SENTINEL", "CKQUORUM", name)).startswith("OK")
        except (redis.RedisError, OSError):
            return False


def close_tunnels(sentinels):
    """Close the tunnels."""
    for sentinel in sentinels.values():
        instances.close_tunnels(sentinel._tunnel_instances)
        for deployment in sentinel.monitors.values():
            instances.close_tunnels({each.name: each for each in deployment.members.values()})


def parse_fields(reply):
    return reply if isinstance(reply, dict) else dict(zip(reply[::2], reply[1::2], strict=True))
