"""The deployments of molecule/redis_proxy, as an application on app1 reaches them."""

import contextlib
import socket

import faults
import instances
import redis
from redis.backoff import NoBackoff
from redis.retry import Retry
from waiting import wait_for

PRIMARY_PORT, READ_PORT, QUEUE_PORT = 6379, 6380, 6390


class Proxied:
    """`ports` is {port of the proxy: local port of an SSH tunnel to it}."""

    def __init__(self, inventory):
        self.servers, self.apps = instances.read_instances(inventory), instances.read_instances(inventory, "app")
        self.caches = {name: each for name, each in self.servers.items() if name.startswith("cache")}
        self.password, self.ports = self.servers["cache1"].vars["redis_password"], {}
        for port in (PRIMARY_PORT, READ_PORT, QUEUE_PORT):
            with socket.create_server(("127.0.0.1", 0)) as listener:
                self.ports[port] = listener.getsockname()[1]
        forwards = [f"127.0.0.1:{local}:127.0.0.1:{port}" for port, local in self.ports.items()]
        self.tunnel = instances.start_forwarding(self.apps["app1"], forwards)

    def close(self):
        self.tunnel.terminate()
        self.tunnel.wait()

    def connect(self, port=PRIMARY_PORT, seconds=5):
        """Return a client that has neither Sentinel support nor TLS, and does not retry."""
        options = {"decode_responses": True, "protocol": 2, "retry": Retry(NoBackoff(), 0), "socket_timeout": seconds}
        return redis.Redis("127.0.0.1", self.ports[port], password=self.password, **options)

    def find_server(self, port=PRIMARY_PORT):
        """Return the instance that a new connection reaches, or None if the proxy refuses it."""
        with contextlib.suppress(redis.ConnectionError, redis.TimeoutError), self.connect(port) as client:
            [address] = client.config_get("replica-announce-ip").values()
            prefix = "queue" if port == QUEUE_PORT else "cache"
            return next(each for name, each in self.servers.items() if prefix in name and each.address == address)
        return None

    def isolate_primary(self):
        """Cut the primary's machine off until another server has replaced it. Return the previous primary."""
        old = wait_for(self.find_server, 60)
        # Otherwise the server would reject writes by itself.
        old.direct().config_set("min-replicas-to-write", 0)
        faults.partition_host(old)
        wait_for(lambda: self.find_server() not in (None, old), 90)
        return old

    def reconnect_to_clients_only(self, old):
        """Let the applications reach a previous primary, which still acts as a primary and has its own Sentinel."""
        faults.heal_partition(old)
        faults.partition_host(old, [each for each in self.caches.values() if each is not old])
        assert old.role() == "master"

    def wait_until_healthy(self):
        def is_healthy():
            replicas = [each for each in self.caches.values() if each.role() == "slave"]
            links = [each.direct().info()["master_link_status"] for each in replicas]
            primary = self.find_server()
            quorum = [each.sentinel().sentinel_master("cache") for each in self.caches.values()]
            return links == ["up", "up"] and primary and all(each["ip"] == primary.address for each in quorum)

        wait_for(is_healthy, 120)
