#!/usr/bin/env python3
"""Measure how often four key families on the same timer are complete, over three TTLs.

Starts its own hosts. Updates the table in docs/concepts/reliability.md, and exits with status 1 if fewer
than 99% of the samples find all keys of their family, or if a job fails.
"""

import datetime
import json
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "scenarios"))
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "collections"))

import instances
import redis
import report
from conftest import Playbook
from waiting import wait_for

INVENTORY = str(instances.ROOT / "molecule/redis_standalone/measurements.yml")
TTL, KEYS, MIN_RATIO = 100, 2000, 0.99
# By deployment: the recommended third of the TTL, and an interval that leaves little margin.
INTERVALS = {"cache": "33s", "media": "83s"}
# One family of each of these types.
VALUES = {"string": "x" * 100, "hash": {"a": 1, "b": 2}, "list": ["a", "b"], "zset": {"a": 1.5}}


def write_families(directory: Path, every: str) -> dict[str, object]:
    """Write the data files, and return cache_families."""
    families = {}
    for kind, value in VALUES.items():
        path = directory / f"{kind}.jsonl"
        path.write_text("".join(json.dumps({"id": number, "value": value}) + "\n" for number in range(KEYS)))
        warm = {"file": str(path), "every": every}
        families[kind] = {"key": f"{kind}:{{id}}", "type": kind, "ttl": TTL, "jitter": 10, "warm": warm}
    return families


def sample_families(client: redis.Redis) -> list[bool]:
    """Return for each family whether all its keys exist."""
    return [client.exists(*(f"{kind}:{number}" for number in range(KEYS))) == KEYS for kind in VALUES]


def measure(clients: dict[str, redis.Redis]) -> bool:
    """Sample each deployment once a second, publish the result, and return whether it is within the limit."""
    wait_for(lambda: all(all(sample_families(client)) for client in clients.values()), 2 * TTL)
    samples = {name: [] for name in clients}
    deadline = time.monotonic() + 3 * TTL
    while time.monotonic() < deadline:
        for name, client in clients.items():
            samples[name] += sample_families(client)
        time.sleep(1)
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    text = "| Server | `every` | Samples with all keys |\n|---|---:|---:|\n"
    for name, found in samples.items():
        version = clients[name].info("server")["redis_version"]
        text += f"| Redis {version} | {INTERVALS[name]} | {sum(found)} of {len(found)} |\n"
    text += f"\nMeasured on {datetime.date.today()}, on one machine ({os.cpu_count()} cores, {memory:.0f} GB).\n"
    print(text)
    report.replace_section("warming", text)
    return all(sum(found) >= MIN_RATIO * len(found) for found in samples.values())


def run(directory: Path) -> bool:
    groups = {name: {"vars": {"cache_families": write_families(directory, every)}} for name, every in INTERVALS.items()}
    (directory / "families.json").write_text(json.dumps(groups))
    for name in ("redis", "cache"):
        Playbook(INVENTORY).run(options=["--inventory", str(directory / "families.json")], name=name)
    found = instances.read_instances(INVENTORY)
    try:
        primaries = {name: found[f"{name}1"] for name in INTERVALS}
        is_warm = measure({name: each.redis() for name, each in primaries.items()})
        failures = "journalctl -q -u 'cistern-cache-warm-*' | grep 'Failed with result' || true"
        errors = "".join(each.run(failures) for each in primaries.values())
        print(errors)
        return is_warm and not errors
    finally:
        instances.close_tunnels(found)


def manage_hosts(operation: str) -> None:
    subprocess.run([sys.executable, instances.ROOT / "lab/hosts.py", operation, "-i", INVENTORY], check=True)


if __name__ == "__main__":
    manage_hosts("down")
    manage_hosts("up")
    try:
        with tempfile.TemporaryDirectory() as temporary:
            sys.exit(not run(Path(temporary)))
    finally:
        manage_hosts("down")
