#!/usr/bin/env python3
"""How fast slots move, and what that costs a client: `python bench/slots.py`, on the hosts of molecule/redis_cluster.

In turns `redis-cli --cluster reshard` gives slots of one primary to another, and `playbooks/redis_rebalance.yml` gives
as many back, the whole run counted. A client asks for random keys meanwhile, and for as long without either.

Ten minutes on a machine that does nothing else. A whole run writes its figures into docs/redis-cluster.md; any other
only prints.

    python bench/slots.py --keys 100000 --rounds 1 --keep      few, and the hosts stay for another run
"""

import argparse
import datetime
import os
import random
import statistics
import subprocess
import sys
import threading
import time
from pathlib import Path

import contenders as field

sys.path.insert(0, str(field.ROOT / "tests/support"))

import instances  # noqa: E402 - the line above makes it found
from redis.cluster import ClusterNode, RedisCluster  # noqa: E402 - as above

INVENTORY = field.ROOT / "molecule/redis_cluster/inventory.yml"
PAGE = field.ROOT / "docs/redis-cluster.md"
BEGIN, END = "<!-- written by bench/slots.py -->\n", "<!-- end of what bench/slots.py writes -->"
SLOTS, VALUE_BYTES, QUESTIONS = 2000, 100, 500
NOTHING, RESHARD, REBALANCE = "nothing moves", "redis-cli --cluster reshard", "redis_rebalance.yml"


def hosts(verb):
    subprocess.run([sys.executable, field.ROOT / "lab/hosts.py", verb, "-i", INVENTORY], check=True)


def playbook(name, *options):
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", INVENTORY, f"playbooks/{name}.yml", *options]
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL, cwd=field.ROOT)


class Cluster:
    """The cluster of the scenario, and a client of it."""

    def __init__(self):
        self.nodes = {name: each for name, each in instances.read(INVENTORY).items() if each.role()}
        self.some = next(iter(self.nodes.values()))
        self.client = self.new_client()
        self.keys = 0

    def new_client(self):
        node = ClusterNode(self.some.address, self.some.port)
        known = {"username": self.some.user, "password": self.some.vars["redis_password"], **self.some.encrypted()}
        return RedisCluster(startup_nodes=[node], protocol=2, **known)

    def fill(self, keys):
        for first in range(0, keys, 10_000):
            pipeline = self.client.pipeline()
            for number in range(first, min(first + 10_000, keys)):
                pipeline.set(f"user_profile:{number}", random.randbytes(VALUE_BYTES))
            pipeline.execute()
        self.keys = keys

    def reshard(self):
        """Give slots of the first primary to the second."""
        giver, taker = [each for each in self.nodes.values() if each.role() == "master"][:2]
        ids = [each.direct().execute_command("CLUSTER MYID") for each in (giver, taker)]
        how = f"--user {giver.user} " if giver.user else ""
        if giver.by_tls:
            tls = f"/etc/ssl/cistern-redis/{giver.vars['redis_deployment']}"
            how += f"--tls --cacert {tls}/ca.crt --cert {tls}/client.crt --key {tls}/client.key "
        giver.run(
            f"REDISCLI_AUTH='{giver.vars['redis_password']}' redis-cli {how}"
            f"--cluster reshard {giver.address}:{giver.port} --cluster-yes "
            f"--cluster-from {ids[0]} --cluster-to {ids[1]} --cluster-slots {SLOTS}"
        )

    def ask(self, moves):
        """Return (seconds that it took, those of each answer meanwhile)."""
        thread = threading.Thread(target=moves)
        client, took, begun = self.new_client(), [], time.perf_counter()
        thread.start()
        while thread.is_alive():
            asked = time.perf_counter()
            client.get(f"user_profile:{random.randrange(self.keys)}")
            took.append(time.perf_counter() - asked)
            time.sleep(1 / QUESTIONS)
        return time.perf_counter() - begun, took


def measure(cluster, rounds):
    """Return {what moved slots: ([seconds], [seconds of each answer])}."""
    found = {what: ([], []) for what in (NOTHING, RESHARD, REBALANCE)}
    moves = {
        NOTHING: lambda: time.sleep(10),
        RESHARD: cluster.reshard,
        REBALANCE: lambda: playbook("redis_rebalance", "-e", "redis_rebalance=feed"),
    }
    for _round in range(rounds):
        for what, move in moves.items():
            seconds, answers = cluster.ask(move)
            found[what][0].append(seconds)
            found[what][1].extend(answers)
    return found


def markdown(found, keys, rounds):
    moved = keys * SLOTS / 16384
    lines = ["| | keys a second | answers: mean | 99 % |", "|---|---:|---:|---:|"]
    for what, (seconds, answers) in found.items():
        speed = "" if what == NOTHING else f"{moved / statistics.median(seconds):,.0f}"
        late = statistics.quantiles(answers, n=100)[98]
        lines.append(f"| {what} | {speed} | {statistics.mean(answers) * 1e3:.2f} ms | {late * 1e3:.2f} ms |")
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / (1 << 30)
    return "\n".join(
        [
            *lines,
            "",
            f"{SLOTS} slots with {moved:,.0f} keys of {VALUE_BYTES} bytes, {rounds} rounds. {datetime.date.today()}, "
            f"{os.cpu_count()} cores, {memory:.0f} GB.\n",
        ]
    )


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--keys", type=int, default=1_000_000)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--keep", action="store_true", help="leave the hosts")
    told = parser.parse_args()
    try:
        hosts("up")
        playbook("redis")
        cluster = Cluster()
        cluster.fill(told.keys)
        text = markdown(measure(cluster, told.rounds), told.keys, told.rounds)
        instances.close(cluster.nodes)
    finally:
        if not told.keep:
            hosts("down")
    print(f"\n{text}")
    if told == parser.parse_args([]):
        before, _begin, rest = PAGE.read_text(encoding="utf-8").partition(BEGIN)
        PAGE.write_text(before + BEGIN + text + END + rest.partition(END)[2], encoding="utf-8")


if __name__ == "__main__":
    main()
