"""Drill events as seen by simulated users of the example application."""

import subprocess
import sys
import time

import instances
import nodes
from chat_load import Chatting
from deployment import SentinelDeployment
from event import NO_GAP, SWITCHOVER, Events
from inventory import read_host_vars
from write_ledger import Errors, Write, build_result, compute_gaps

EVENTS = Events()
event = EVENTS.event
# Each pair has one writer and two readers.
PAIRS = 70
# Maximum write downtime in seconds for a clean database restart.
DATABASE_RESTART_SECONDS = 15
# Maximum time without a cache after Sentinel has detected the loss of the primary.
CACHE_RECOVERY_SECONDS = 4


class ChatLoad(Chatting):
    """Adapts the chat users to the interface of Load. A failed request or an incorrect response fails the event."""

    def __exit__(self, *error):
        # Requests in progress complete after this time.
        self.ended = time.monotonic()
        super().__exit__(*error)

    @property
    def began(self):
        """The time of the first completed write, after all users have registered."""
        return min(at for pair in self.pairs for at in pair.writes)

    def wait_steady(self, _seconds=1.0, within=60):
        self.wait_for_reads(seconds=within)

    def verify(self):
        """Do nothing: lost writes are counted when the load stops."""

    def forget(self):
        """Do nothing: the conversations are removed with the hosts."""

    def gaps(self):
        return compute_gaps([at for pair in self.pairs for at in pair.writes], self.began, self.ended)

    def result(self):
        writes = [
            [Write(writer, n, at, at) for n, at in enumerate(pair.writes)] for writer, pair in enumerate(self.pairs)
        ]
        # Exclude the final consistency reads, which happen after the load has stopped.
        reads = [at for pair in self.pairs for at in pair.reads if at <= self.ended]
        return build_result("", self.began, self.ended, writes, reads, 0, self.lost, Errors(self.began))


class Platform(SentinelDeployment):
    """A Sentinel deployment, a Citus cluster, and the application on two hosts."""

    def __init__(self, inventory, playbook):
        super().__init__(inventory, playbook)
        playbook.all = "app"
        found = read_host_vars(inventory, "app", "app_example", ["app_"])
        self.urls = [f"http://{each['ansible_host']}:{each['app_example_port']}" for each in found.values()]
        self.database = nodes.get_coordinator(nodes.read_nodes(inventory))

    def provision(self):
        publish = instances.ROOT / "tests/support/citus_archive.py"
        subprocess.run([sys.executable, publish, self.playbook.inventory], check=True)
        self.run(name="site")
        self.run()

    def new_load(self):
        self.load = ChatLoad(self.urls, pairs=PAIRS, pause=4)
        return self.load

    def wait_for_status(self, status):
        self.wait(f"/health to report {status}", lambda: self.load.status() == {status})

    def describe_cache_outage(self):
        """Describe how long the application ran without its cache."""
        return f"/health reported degraded for {self.load.seconds_in_status('degraded'):.1f} s"


@event("app-switchover", "planned Redis switchover", lost=0, gap=NO_GAP)
def switchover(platform):
    platform.run_operation("redis_switchover")
    platform.wait_for_status("ok")
    return platform.describe_cache_outage()


@event("app-primary-gone", "Redis primary killed (SIGKILL), kept down until failover", lost=0, gap=SWITCHOVER)
def primary_gone(platform):
    from sentinel_events import primary_gone as gone

    detection_seconds = platform.primary().vars["redis_sentinel_config"]["down-after-milliseconds"] / 1000
    gone(platform)
    platform.wait_for_status("ok")
    assert platform.load.seconds_in_status("degraded") <= detection_seconds + CACHE_RECOVERY_SECONDS, (
        platform.describe_cache_outage()
    )
    return platform.describe_cache_outage()


@event("app-emptied", "FLUSHALL", lost=0, gap=NO_GAP)
def flush_cache(platform):
    platform.primary().direct().flushall()


@event("app-no-redis", "all Redis servers stopped for 10 s", lost=0, gap=SWITCHOVER)
def stop_redis(platform):
    for node in platform.nodes.values():
        node.run(f"systemctl stop {node.unit}")
    time.sleep(10)
    for node in platform.nodes.values():
        node.run(f"systemctl start {node.unit}")
    platform.wait_for_status("ok")
    return platform.describe_cache_outage()


@event("app-database", "database restart", lost=0, gap=DATABASE_RESTART_SECONDS)
def restart_database(platform):
    platform.database.run(f"systemctl restart {platform.database.unit}")
    platform.wait_for_status("ok")


@event("app-password", "Redis password rotated and reverted (`cistern.core.redis_rotate`)", lost=0, gap=NO_GAP)
def rotate_password(platform):
    original = next(iter(platform.nodes.values())).vars["redis_password"]
    for secret in ("another#throw-away$`x`", original):
        platform.run_operation("redis_rotate", redis_password=secret, redis_rotate_grace_seconds=5)
    platform.wait_for_status("ok")


@event("app-version", "rolling application upgrade and rollback", lost=0, gap=NO_GAP)
def upgrade_application(platform):
    for more in ({"__app_example_dir": "/opt/next"}, None):
        assert platform.run(more).changed, "the playbook reported no changes"
