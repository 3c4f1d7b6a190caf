#!/usr/bin/env python3
"""Measure the speed of slot migration and its effect on client latency, on the hosts of molecule/redis_cluster.

In each round, `redis-cli --cluster reshard` moves slots between two primaries, and playbooks/redis_rebalance.yml moves
the same number back. The whole playbook run is timed. A client reads random keys during both, and while nothing moves.

Takes ten minutes on an idle machine. A run with default options updates docs/redis/cluster.md; any other run only
prints its results.

    python bench/slots.py --keys 100000 --rounds 1 --keep      a short run that keeps the hosts
"""

import argparse
import datetime
import os
import random
import statistics
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import provisioners

sys.path.insert(0, str(provisioners.ROOT / "tests/support"))

import instances  # noqa: E402 - needs sys.path
from redis.cluster import ClusterNode, RedisCluster  # noqa: E402

INVENTORY = provisioners.ROOT / "molecule/redis_cluster/inventory.yml"
PAGE = provisioners.ROOT / "docs/redis/cluster.md"
BEGIN, END = "<!-- written by bench/slots.py -->\n", "<!-- end of what bench/slots.py writes -->"
SLOTS, VALUE_BYTES, REQUESTS_PER_SECOND = 2000, 100, 500
IDLE, RESHARD, REBALANCE = "No migration", "redis-cli --cluster reshard", "cistern.core.redis_rebalance"


def manage_hosts(operation):
    subprocess.run([sys.executable, provisioners.ROOT / "lab/hosts.py", operation, "-i", INVENTORY], check=True)


def run_playbook(name, *options):
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", INVENTORY, f"playbooks/{name}.yml", *options]
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL, cwd=provisioners.ROOT)


class Cluster:
    """The scenario's cluster and a client for it."""

    def __init__(self):
        self.nodes = {name: each for name, each in instances.read_instances(INVENTORY).items() if each.role()}
        self.first_node = next(iter(self.nodes.values()))
        self.client = self.new_client()
        self.keys = 0

    def new_client(self):
        node = ClusterNode(self.first_node.address, self.first_node.port)
        credentials = {
            "username": self.first_node.user,
            "password": self.first_node.vars["redis_password"],
            **self.first_node.encrypted(),
        }
        return RedisCluster(startup_nodes=[node], protocol=2, **credentials)

    def fill(self, keys):
        for first in range(0, keys, 10_000):
            pipeline = self.client.pipeline()
            for number in range(first, min(first + 10_000, keys)):
                pipeline.set(f"user_profile:{number}", random.randbytes(VALUE_BYTES))
            pipeline.execute()
        self.keys = keys

    def reshard(self):
        """Move SLOTS slots from the first primary to the second with redis-cli."""
        source, target = [each for each in self.nodes.values() if each.role() == "master"][:2]
        ids = [each.direct().execute_command("CLUSTER MYID") for each in (source, target)]
        options = f"--user {source.user} " if source.user else ""
        if source.requires_tls:
            tls = f"/etc/ssl/cistern-redis/{source.vars['redis_deployment']}"
            options += f"--tls --cacert {tls}/ca.crt --cert {tls}/client.crt --key {tls}/client.key "
        source.run(
            f"REDISCLI_AUTH='{source.vars['redis_password']}' redis-cli {options}"
            f"--cluster reshard {source.address}:{source.port} --cluster-yes "
            f"--cluster-from {ids[0]} --cluster-to {ids[1]} --cluster-slots {SLOTS}"
        )

    def request(self, migrate):
        """Read random keys while migrate() runs. Return (its duration, [GET latency]), in seconds."""
        client, latencies, started = self.new_client(), [], time.perf_counter()
        with ThreadPoolExecutor(1) as pool:
            migration = pool.submit(migrate)
            while not migration.done():
                sent_at = time.perf_counter()
                client.get(f"user_profile:{random.randrange(self.keys)}")
                latencies.append(time.perf_counter() - sent_at)
                time.sleep(1 / REQUESTS_PER_SECOND)
        migration.result()  # A failed migration must not be reported as a fast one.
        return time.perf_counter() - started, latencies


def measure_slot_migration(cluster, rounds):
    """Return {method: ([duration], [GET latency])}, in seconds."""
    results = {method: ([], []) for method in (IDLE, RESHARD, REBALANCE)}
    moves = {
        IDLE: lambda: time.sleep(10),
        RESHARD: cluster.reshard,
        REBALANCE: lambda: run_playbook("redis_rebalance", "-e", "cistern_target=feed"),
    }
    for _round in range(rounds):
        for method, move in moves.items():
            seconds, latencies = cluster.request(move)
            results[method][0].append(seconds)
            results[method][1].extend(latencies)
    return results


def format_markdown(results, keys, rounds):
    moved = keys * SLOTS / 16384
    lines = ["| Method | Keys moved/s | Mean GET latency | p99 GET latency |", "|---|---:|---:|---:|"]
    for method, (seconds, latencies) in results.items():
        speed = "" if method == IDLE else f"{moved / statistics.median(seconds):,.0f}"
        p99 = statistics.quantiles(latencies, n=100)[98]
        lines.append(f"| {method} | {speed} | {statistics.mean(latencies) * 1e3:.2f} ms | {p99 * 1e3:.2f} ms |")
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / (1 << 30)
    return "\n".join(
        [
            *lines,
            "",
            f"{SLOTS} slots with {moved:,.0f} keys of {VALUE_BYTES} bytes, {rounds} rounds. Measured on "
            f"{datetime.date.today()} with {os.cpu_count()} cores and {memory:.0f} GB of RAM.\n",
        ]
    )


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--keys", type=int, default=1_000_000)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--keep", action="store_true", help="keep the hosts after the run")
    args = parser.parse_args()
    try:
        manage_hosts("up")
        run_playbook("redis")
        cluster = Cluster()
        cluster.fill(args.keys)
        text = format_markdown(measure_slot_migration(cluster, args.rounds), args.keys, args.rounds)
        instances.close_tunnels(cluster.nodes)
    finally:
        if not args.keep:
            manage_hosts("down")
    print(f"\n{text}")
    if args == parser.parse_args([]):
        before, _begin, rest = PAGE.read_text(encoding="utf-8").partition(BEGIN)
        PAGE.write_text(before + BEGIN + text + END + rest.partition(END)[2], encoding="utf-8")


if __name__ == "__main__":
    main()
