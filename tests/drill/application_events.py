"""The example application as the client that all faults are seen from: people who chat, and what they notice."""

import subprocess
import sys
import time

import instances
import nodes
from chatting import Chatting
from deployment import Watched
from event import NO_GAP, SWITCHOVER, Events
from inventory import host_vars_of
from write_ledger import Errors, Write, gaps, gather

EVENTS = Events()
event = EVENTS.event
# Of each pair one writes, and two read.
PAIRS = 70
# Seconds in which a database that is restarted in order takes nobody.
RESTARTED = 15
# Maximum time without a cache after Sentinel has detected the loss of the primary.
CACHE_RECOVERY_SECONDS = 4


class People(Chatting):
    """Their account as that of a load. A request that fails, or an answer that is wrong, is a problem of the event."""

    def __exit__(self, *error):
        # what they still wait for is answered after it
        self.ended = time.monotonic()
        super().__exit__(*error)

    @property
    def began(self):
        """When all were registered, and the first of them wrote."""
        return min(at for pair in self.pairs for at in pair.writes)

    def wait_steady(self, _seconds=1.0, within=60):
        self.wait_for_reads(seconds=within)

    def verify(self):
        """What is lost was counted at the end of the block."""

    def forget(self):
        """Their conversations go with the hosts."""

    def gaps(self):
        return gaps([at for pair in self.pairs for at in pair.writes], self.began, self.ended)

    def result(self):
        writes = [
            [Write(writer, n, at, at) for n, at in enumerate(pair.writes)] for writer, pair in enumerate(self.pairs)
        ]
        # at the end each reads once more, when all have come to rest
        reads = [at for pair in self.pairs for at in pair.reads if at <= self.ended]
        return gather("", self.began, self.ended, writes, reads, 0, self.lost, Errors(self.began))


class Platform(Watched):
    """A cache under Sentinel, a database, and the application on two hosts."""

    def __init__(self, inventory, playbook):
        super().__init__(inventory, playbook)
        found = host_vars_of(inventory, "app", "app_example", ["app_"])
        self.urls = [f"http://{each['ansible_host']}:{each['app_example_port']}" for each in found.values()]
        self.database = nodes.coordinator_of(nodes.read(inventory))

    def provision(self):
        publish = instances.ROOT / "tests/support/citus_archive.py"
        subprocess.run([sys.executable, publish, self.playbook.inventory], check=True)
        self.run(name="site")
        self.run()

    def new_load(self):
        self.load = People(self.urls, pairs=PAIRS, pause=4)
        return self.load

    def wait_for_status(self, status):
        self.wait(f"/health says {status}", lambda: self.load.status() == {status})

    def without_cache(self):
        """Return for how long the application had none, as a sentence."""
        return f"/health said degraded for {self.load.spent('degraded'):.1f} s"


@event("app-switchover", "planned switchover of the cache", lost=0, gap=NO_GAP)
def switchover(platform):
    platform.verb("redis_failover")
    platform.wait_for_status("ok")
    return platform.without_cache()


@event("app-primary-gone", "the cache's primary killed (SIGKILL), down until there is another", lost=0, gap=SWITCHOVER)
def primary_gone(platform):
    from events import primary_gone as gone

    detection_seconds = platform.primary().vars["redis_sentinel_config"]["down-after-milliseconds"] / 1000
    gone(platform)
    platform.wait_for_status("ok")
    assert platform.load.spent("degraded") <= detection_seconds + CACHE_RECOVERY_SECONDS, platform.without_cache()
    return platform.without_cache()


@event("app-emptied", "FLUSHALL", lost=0, gap=NO_GAP)
def emptied(platform):
    platform.primary().direct().flushall()


@event("app-no-redis", "all of Redis stopped for 10 s", lost=0, gap=SWITCHOVER)
def no_redis(platform):
    for node in platform.nodes.values():
        node.run(f"systemctl stop {node.unit}")
    time.sleep(10)
    for node in platform.nodes.values():
        node.run(f"systemctl start {node.unit}")
    platform.wait_for_status("ok")
    return platform.without_cache()


@event("app-database", "the database restarted", lost=0, gap=RESTARTED)
def database(platform):
    platform.database.run(f"systemctl restart {platform.database.unit}")
    platform.wait_for_status("ok")


@event("app-password", "another password of Redis, and back (`redis_rotate.yml`)", lost=0, gap=NO_GAP)
def password(platform):
    former = next(iter(platform.nodes.values())).vars["redis_password"]
    for secret in ("another#throw-away$`x`", former):
        platform.verb("redis_rotate", redis_password=secret, redis_rotate_seconds=5)
    platform.wait_for_status("ok")


@event("app-version", "a new version of the application, host by host, and back", lost=0, gap=NO_GAP)
def version(platform):
    for more in ({"__app_example_dir": "/opt/next"}, None):
        assert platform.run(more).changed, "nothing was changed"
