"""Redis and Sentinel processes with a minimal configuration, for tests that only need running servers.

Use local_deployment for servers that the collection configures. Directives are passed as {name: value}.
"""

import functools
import subprocess

import redis
from local_services import find_program
from redis.backoff import NoBackoff
from redis.retry import Retry
from waiting import wait_for

# Not the default ports, which a developer's own server may occupy on all addresses.
PORT, SENTINEL_PORT = 6479, 26479
PASSWORD = "integration-test-password-0123456789"
SLOTS = 16384


class Server:
    """A Redis server on a LocalHost, with the package's unit name and paths. `service` controls the process."""

    program, config_name = "redis-server", "redis.conf"
    port, username, password = PORT, None, PASSWORD

    def __init__(self, host):
        self.host, self.name, self.address, self.unit = host, host.name, host.address, f"{self.program}.service"
        self.config_file = host.make_directory("/etc/redis") / self.config_name
        self.data_directory = host.make_directory("/var/lib/redis")
        self.log_file = host.make_directory("/var/log/redis") / f"{self.program}.log"
        self.logrotate_rule = host.make_directory("/etc/logrotate.d") / self.program
        self.logrotate_rule.write_text(f"{self.log_file.parent}/{self.program}*.log {{\n  weekly\n}}\n")
        # Like the units of packages.redis.io, this leaves `supervised` to the configuration file.
        command = [find_program(self.program), self.config_file]
        # The server inherits Python's handling of SIGXFSZ, so that disk_faults causes write errors instead of a signal.
        self.service = host.services.define(self.unit, command, umask=0o007, restore_signals=False)

    def __repr__(self):
        return f"<{self.program} {self.name} {self.endpoint}>"

    @property
    def endpoint(self):
        return f"{self.address} {self.port}"

    @property
    def member(self):
        """The server's entry in a deployment's `nodes` or `sentinels`."""
        return {"host": self.name, "address": self.address, "port": self.port}

    def client(self, **options):
        """Return a new redis-py client that does not retry."""
        defaults = {"host": self.address, "port": self.port, "username": self.username, "password": self.password}
        defaults |= {"protocol": 2, "decode_responses": True, "socket_timeout": 30, "retry": Retry(NoBackoff(), 0)}
        return redis.Redis(**defaults | options)

    def call(self, *command):
        """Run one command on a new connection."""
        with self.client() as client:
            return client.execute_command(*command)

    def get_config(self, directive):
        return self.call("CONFIG GET", directive)[directive]

    def is_primary(self):
        return self.call("INFO", "replication")["role"] == "master"

    def is_replica_of(self, primary):
        """Whether the replication link to this primary is up."""
        info = self.call("INFO", "replication")
        return (info.get("master_host"), info.get("master_link_status")) == (primary.address, "up")


class Sentinel(Server):
    program, config_name, port = "redis-sentinel", "sentinel.conf", SENTINEL_PORT


def is_redis_6(minor=""):
    """Whether the tests run Redis 6, or only the series 6.`minor`."""
    return f" v=6.{minor}" in _read_version(find_program("redis-server"))


def can_replicate_over_tls():
    """False for the releases on which a run refuses it (REDIS_TLS_REPLICATION_BUG)."""
    return not any(f" v=8.1.{patch} " in _read_version(find_program("redis-server")) for patch in range(4))


@functools.cache
def _read_version(program):
    return subprocess.run([program, "--version"], capture_output=True, text=True, check=True).stdout


def _configure_and_start(server, directives):
    common = {"bind": server.address, "port": server.port, "dir": server.data_directory, "requirepass": PASSWORD}
    directives = common | {"supervised": "auto"} | directives
    server.port, server.password = directives["port"], directives["requirepass"]
    server.config_file.write_text("".join(f"{key} {value}\n" for key, value in directives.items() if value is not None))
    server.service.start()
    return server


def start_server(network, directives=None, name=None):
    """Start a server without persistence on a new host."""
    server = Server(network.add_host(name))
    defaults = {"save": '""', "masterauth": PASSWORD, "repl-diskless-sync-delay": 0}
    if not is_redis_6():  # That version connects from the first address in `bind`.
        defaults["bind-source-addr"] = server.address
    return _configure_and_start(server, defaults | (directives or {}))


def start_replica(network, primary, directives=None, name=None):
    """Start a replica on a new host and wait for its initial synchronization."""
    replica = start_server(network, {"replicaof": primary.endpoint, **(directives or {})}, name)
    wait_for(lambda: replica.is_replica_of(primary), 60)
    return replica


def start_sentinels(hosts, primary, name="cache", settings=None, password=PASSWORD):
    """Start a Sentinel on each host and wait until each has discovered the others and the replicas."""
    settings = {"auth-pass": primary.password, "down-after-milliseconds": 2000, **(settings or {})}
    directives = {f"sentinel monitor {name}": f"{primary.endpoint} {len(hosts) // 2 + 1}"}
    directives["requirepass"] = password
    directives |= {f"sentinel {key} {name}": value for key, value in settings.items()}
    sentinels = [
        _configure_and_start(Sentinel(host), {**directives, "sentinel announce-ip": host.address}) for host in hosts
    ]
    replicas = primary.call("INFO", "replication")["connected_slaves"]

    def has_discovered_all(sentinel):
        state = sentinel.call("INFO", "sentinel")["master0"]
        return (state["slaves"], state["sentinels"]) == (replicas, len(hosts))

    wait_for(lambda: all(map(has_discovered_all, sentinels)), 60)
    return sentinels


def start_cluster_node(network, directives=None, name=None):
    """Start an empty cluster node on a new host."""
    return start_server(network, {"cluster-enabled": "yes", "cluster-node-timeout": 3000, **(directives or {})}, name)


def start_cluster(network, shards=3, replicas=0, directives=None):
    """Start a cluster with evenly divided slots. Return its nodes, primaries first; node i is in shard i % shards."""
    nodes = [start_cluster_node(network, directives) for _ in range(shards * (1 + replicas))]
    for index, node in enumerate(nodes):
        node.call("CLUSTER", "SET-CONFIG-EPOCH", index + 1)
        if index < shards:
            node.call("CLUSTER", "ADDSLOTS", *range(SLOTS * index // shards, SLOTS * (index + 1) // shards))
        for other in nodes[:index]:
            node.call("CLUSTER", "MEET", other.address, other.port)
    for index, node in enumerate(nodes[shards:]):
        primary_id = nodes[index % shards].call("CLUSTER", "MYID")
        wait_for(lambda node=node, primary_id=primary_id: node.call("CLUSTER", "REPLICATE", primary_id), 60)

    def is_ready(index, node):
        return (
            "cluster_state:ok" in node.call("CLUSTER", "INFO")
            and node.call("CLUSTER", "NODES").count("slave") == shards * replicas
            and (index < shards or node.is_replica_of(nodes[index % shards]))
        )

    wait_for(lambda: all(is_ready(index, node) for index, node in enumerate(nodes)), 60)
    return nodes
