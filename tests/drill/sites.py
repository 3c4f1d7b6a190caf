#!/usr/bin/env python3
"""Move the writes from one Sentinel site to another and back, with a routine run on both after every step.

Updates the table in docs/concepts/reliability.md, and exits with status 1 if a write is lost, both sites accept
writes, or neither does for too long. The output of the playbooks goes to lab/.state/drill-sites.log.
"""

import argparse
import contextlib
import datetime
import os
import subprocess
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "scenarios"))
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "collections"))

import external_primary
import instances
import redis
import report
from conftest import Playbook
from sentinel_health import is_healthy
from waiting import wait_for

DIRECTORY = instances.ROOT / "tests/drill/two_sites"
INVENTORIES = {name: str(DIRECTORY / f"{name.lower()}.yml") for name in "AB"}
LOG = instances.ROOT / "lab/.state/drill-sites.log"
WRITE_INTERVAL_SECONDS = 0.01
MAX_GAP_SECONDS = 3


class Site:
    """One inventory. As a client, it tries every member, and so also finds a primary that no Sentinel reports."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.members = list(instances.read_instances(INVENTORIES[name]).values())
        self.password = self.members[0].vars["redis_password"]
        self.clients = [external_primary.connect(each.address, self.password) for each in self.members]

    def run(self, playbook: str = "redis", **variables: object) -> str:
        print(f"Site {self.name}: {playbook} {' '.join(variables)}", flush=True)
        process = Playbook(INVENTORIES[self.name]).start(variables, name=playbook)
        output = str(process.communicate(timeout=1800)[0])
        with LOG.open("a", encoding="utf-8") as log:
            log.write(f"\n==== Site {self.name}: {playbook}\n{output}")
        assert process.returncode == 0, f"{playbook} failed on site {self.name}; see {LOG}"
        return output

    def find_primary(self):
        for member, client in zip(self.members, self.clients, strict=True):
            with contextlib.suppress(redis.RedisError):
                if client.info("replication")["role"] == "master":
                    return member
        return None

    def fail_over(self) -> None:
        """Stop the primary until the Sentinels have replaced it."""
        primary = self.find_primary()
        primary.run("systemctl stop redis-server")
        wait_for(self.find_primary, 180)
        primary.run("systemctl start redis-server")
        wait_for(lambda: all(is_healthy(each.sentinel(seconds=10), "cache") for each in self.members), 180)

    def set(self, key: str, value: str) -> None:
        time.sleep(WRITE_INTERVAL_SECONDS)
        for client in self.clients:
            with contextlib.suppress(redis.RedisError):
                client.set(key, value)
                return
        raise redis.RedisError("no member accepts writes")

    def exists(self, *keys: str) -> int:
        return int(external_primary.connect_through_sentinel(self.members[0]).exists(*keys))


def move(old: Site, new: Site) -> external_primary.MovingWriter:
    source = {"host": old.find_primary().address, "password": old.password}
    with external_primary.MovingWriter(old, new) as writer:
        writer.wait_for_writes("old")
        new.run(redis_external_primary=source)
        old.run()
        new.run(redis_external_primary=source)
        new.run("redis_promote", redis_external_primary=source, cistern_target="cache")
        writer.wait_for_writes("new")
        old.fail_over()
        assert "REDIS_SITE_RETIRED" in old.run()
        assert "REDIS_SOURCE_IGNORED" in new.run(redis_external_primary=source)
    return writer


def measure() -> bool:
    """Run both moves, publish their results, and return whether they are within the limits."""
    first, second = map(Site, INVENTORIES)
    LOG.write_text("", encoding="utf-8")
    first.run()
    text = "| Move | Acknowledged writes lost | Both sites writable | Time without writes |\n|---|---:|---:|---:|\n"
    keys: list[str] = []
    is_within_limits = True
    for old, new in ((first, second), (second, first)):
        writer = move(old, new)
        keys += writer.keys
        lost = len(keys) - new.exists(*keys)
        overlap = "never" if writer.gap > 0 else f"{-writer.gap:.2f} s"
        text += f"| {old.name} to {new.name} | {lost} of {len(keys)} | {overlap} | {max(writer.gap, 0):.2f} s |\n"
        is_within_limits = is_within_limits and lost == 0 and 0 < writer.gap <= MAX_GAP_SECONDS
    version = first.clients[0].info("server")["redis_version"]
    text += f"\nMeasured on {datetime.date.today()}, on one machine ({os.cpu_count()} cores); Redis {version}.\n"
    print(text)
    report.replace_section("sites", text)
    return is_within_limits


def manage_hosts(operation: str) -> None:
    subprocess.run([sys.executable, instances.ROOT / "lab/hosts.py", operation, "-i", DIRECTORY], check=True)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--keep", action="store_true", help="keep the hosts after a failure")
    options = parser.parse_args()
    manage_hosts("down")
    has_passed = False
    try:
        manage_hosts("up")
        has_passed = measure()
    finally:
        if has_passed or not options.keep:
            manage_hosts("down")
    return int(not has_passed)


if __name__ == "__main__":
    sys.exit(main())
