"""A hand-built Redis on a lab host, and a client that moves from one server to another during a promotion."""

import time

import redis
from background import Background
from redis.backoff import NoBackoff
from redis.retry import Retry
from waiting import wait_for


def connect(address, password, seconds=60, **options):
    return redis.Redis(address, password=password, socket_timeout=seconds, retry=Retry(NoBackoff(), 0), **options)


def connect_through_sentinel(member):
    """Return a client of the primary that the Sentinel of an instances.Instance reports."""
    options = {"socket_timeout": 60, "retry": Retry(NoBackoff(), 0)}
    login = {"password": member.vars["redis_sentinel_password"]}
    sentinel = redis.Sentinel([(member.address, member.sentinel_port)], sentinel_kwargs=options | login)
    return sentinel.master_for(member.vars["redis_deployment"], password=member.vars["redis_password"], **options)


def install(machine, password):
    """Install the distribution's server on an instances.Instance, open it to the network, and return a client."""
    machine.run("apt-get update -q && apt-get install -qy --no-install-recommends redis-server")
    machine.run(f"printf 'bind 0.0.0.0\\nrequirepass {password}\\n' >>/etc/redis/redis.conf")
    machine.run("systemctl restart redis-server")
    client = connect(machine.address, password)
    wait_for(client.ping, 60)
    return client


class MovingWriter(Background):
    """Writes unique keys to both servers in turn, so that it notices a source that is writable after the promotion."""

    def __init__(self, old, new):
        super().__init__()
        self.clients = {"old": old, "new": new}
        # {server: {key: the monotonic time of its acknowledgement}}
        self.acknowledged = {"old": {}, "new": {}}

    def _run(self):
        while not self._stop.wait(0.002):
            for name, client in self.clients.items():
                key = f"written:{time.monotonic_ns()}"
                try:
                    client.set(key, "x")
                except redis.RedisError:
                    continue
                self.acknowledged[name][key] = time.monotonic()

    def wait_for_writes(self, name):
        wait_for(lambda: len(self.acknowledged[name]) > 5, 60)

    @property
    def keys(self):
        return [*self.acknowledged["old"], *self.acknowledged["new"]]

    @property
    def gap(self):
        return min(self.acknowledged["new"].values()) - max(self.acknowledged["old"].values())

    def count_lost(self):
        return len(self.keys) - self.clients["new"].exists(*self.keys)
