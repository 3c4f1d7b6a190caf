#!/usr/bin/env python3
"""Measure the duration of the cache report's key scan, and the latency that it adds for clients.

Runs on the hosts below and deletes all keys of the deployment `cache`. It writes a million keys, scans the
replica once, and then measures GET latency on both servers in alternating rounds with and without a scan.

The replica and the scan share one core; the primary and the client share another. To exclude background load, the
servers and the client have the highest real-time priority and the scan has the next (SCHED_RR, requires root).

    lab/hosts.py up -i molecule/redis_standalone/measurements.yml
    ansible-playbook -i molecule/redis_standalone/measurements.yml playbooks/redis.yml --limit cache
    python bench/cache_report.py
"""

import argparse
import contextlib
import dataclasses
import datetime
import json
import os
import random
import socket
import statistics
import subprocess
import sys
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(ROOT / "tests/support"), str(ROOT / "collections")]

import chat_policy  # noqa: E402 - needs sys.path
import instances  # noqa: E402
from ansible_collections.cistern.core.plugins.plugin_utils.cache import policy as cache_policy  # noqa: E402

INVENTORY = ROOT / "molecule/redis_standalone/measurements.yml"
KEY_TTLS = {"user_profile:%d": 1800, "message:%d": 300, "user_messages:%d:50:0": 300, "unread_count:%d": 300}
KEY_TTLS["conversation:%d:7:messages:50:0"] = 300
LIMIT_SECONDS, LIMIT_LATENCY = 60, 0.05
# Where scan_worker.py finds the collection on the host.
HOST_PYTHONPATH = "/tmp/cistern-bench"


def encode_command(*words):
    words = [word if isinstance(word, bytes) else str(word).encode() for word in words]
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words)


class Client:
    """A minimal blocking Redis client."""

    def __init__(self, instance):
        self.socket = socket.create_connection((instance.address, instance.vars["redis_port"]), timeout=60)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        assert self.request(encode_command("AUTH", instance.vars["redis_password"])) == b"+OK\r\n"

    def request(self, command):
        self.socket.sendall(command)
        return self.socket.recv(4096)

    def insert(self, commands):
        self.socket.sendall(commands + encode_command("ECHO", "the end"))
        answers = b""
        while not answers.endswith(b"the end\r\n"):
            answers = answers[-40:] + self.socket.recv(1 << 20)


def write_test_keys(client, count):
    kinds = list(KEY_TTLS.items())
    for first in range(0, count, 20_000):
        commands = []
        for number in range(first, min(first + 20_000, count)):
            shape, _ttl = kinds[number % len(kinds)]
            # The TTL outlasts the benchmark.
            commands.append(encode_command("SET", shape % number, "x" * 100, "EX", 7200 + number % 600))
        client.insert(b"".join(commands))


def set_priority(instance, name, priority):
    """Set the SCHED_RR priority of the processes called `name` on an instance's host. 0 restores normal scheduling.

    The processes are moved to the root CPU cgroup, where real-time scheduling is allowed.
    """
    listing = [str(ROOT / "lab/podman"), "top", instance.vars["lab_container"], "hpid", "comm"]
    for line in subprocess.run(listing, capture_output=True, text=True, check=True).stdout.splitlines()[1:]:
        pid, command = line.split()[:2]
        if command == name:
            with contextlib.suppress(OSError):
                Path("/sys/fs/cgroup/cpu/cgroup.procs").write_text(pid, encoding="ascii")
            # A child process that saves a snapshot must not inherit the priority.
            policy = os.SCHED_RR | os.SCHED_RESET_ON_FORK if priority else os.SCHED_OTHER
            os.sched_setscheduler(int(pid), policy, os.sched_param(priority))


class Scanner:
    """Runs scan_worker.py on the host of an instance."""

    def __init__(self, instance, policy, rate):
        lab, name = str(ROOT / "lab/podman"), instance.vars["lab_container"]
        module_utils = f"{HOST_PYTHONPATH}/ansible_collections/cistern/core/plugins/module_utils"
        subprocess.run([lab, "exec", name, "mkdir", "-p", module_utils], check=True)
        subprocess.run([lab, "cp", f"{ROOT}/plugins/module_utils/.", f"{name}:{module_utils}/"], check=True)
        source = Path(__file__).with_name("scan_worker.py").read_text(encoding="utf-8")
        self.command = [lab, "exec", "-i", name, "env", f"PYTHONPATH={HOST_PYTHONPATH}"]
        self.command += ["taskset", "-c", "0", "python3", "-c", source]
        self.job = {"addresses": instance.vars["redis_bind"], "port": instance.vars["redis_port"], "policy": policy}
        self.job |= {"password": instance.vars["redis_password"], "rate": rate}
        self.process, self.instance = None, instance

    def start(self):
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
        self.process = subprocess.Popen(self.command, text=True, **pipes)
        self.process.stdin.write(json.dumps(self.job) + "\n")
        self.process.stdin.flush()
        time.sleep(0.5)
        set_priority(self.instance, "python3", 1)

    def end(self, stop=False):
        if stop:
            self.process.stdin.write("\n")
            self.process.stdin.flush()
        return json.loads(self.process.communicate(timeout=600)[0])


def measure_get_latency(clients, count, seconds):
    """Send GET to each server in turn for `seconds`, and return {name: [latency in seconds]}."""
    kinds, latencies = list(KEY_TTLS), {name: [] for name in clients}
    deadline = time.perf_counter() + seconds
    while time.perf_counter() < deadline:
        for name, client in clients.items():
            number = random.randrange(count)
            command = encode_command("GET", kinds[number % len(kinds)] % number)
            started = time.perf_counter()
            answer = client.request(command)
            latencies[name].append(time.perf_counter() - started)
            assert answer.startswith(b"$100\r\n"), answer
    return latencies


def measure_rounds(scanner, clients, args):
    """Return ({(name, is_scanning): latencies per round}, median scan rate in keys per second)."""
    latencies, scan_rates = {(name, is_scanning): [] for name in clients for is_scanning in (True, False)}, []
    for number in range(args.rounds):
        for is_scanning in (True, False) if number % 2 else (False, True):
            if is_scanning:
                scanner.start()
                time.sleep(1)
            for name, samples in measure_get_latency(clients, args.keys, args.seconds).items():
                latencies[name, is_scanning].append(samples)
            if is_scanning:
                scan = scanner.end(stop=True)
                scan_rates.append(scan["keys"] / scan["seconds"])
            time.sleep(0.5)
    return latencies, statistics.median(scan_rates)


def build_policy():
    return dataclasses.asdict(cache_policy.resolve_policy("cache", chat_policy.VARIABLES))


def summarize_microseconds(values, quantile=None):
    ordered = sorted(values)
    return 1e6 * (statistics.fmean(ordered) if quantile is None else ordered[int(quantile * (len(ordered) - 1))])


def compare_latency(name, with_job, without):
    """Return (the median over all rounds of the relative increase in mean latency, a table row)."""
    ratios = [statistics.fmean(one) / statistics.fmean(other) - 1 for one, other in zip(with_job, without, strict=True)]
    one, other = ([each for samples in rounds for each in samples] for rounds in (with_job, without))
    cells = [
        f"{summarize_microseconds(values, quantile):.0f}" for quantile in (None, 0.5, 0.99) for values in (other, one)
    ]
    added = statistics.median(ratios)
    return added, f"| {name} | {len(one) + len(other):,} | " + " | ".join(cells) + f" | {100 * added:+.1f} % |"


@contextlib.contextmanager
def prepare_servers(servers):
    """Raise maxmemory and pin each server to a core. On exit, undo both and flush all keys."""
    before = [each.redis().config_get("maxmemory")["maxmemory"] for each in servers.values()]
    last = os.cpu_count() - 1
    for each, core in zip(servers.values(), (last, 0), strict=True):
        each.redis().config_set("maxmemory", "2gb")
        each.run(f"taskset --all-tasks --cpu-list --pid {core} {each.pid()}")
        set_priority(each, "redis-server", 2)
    try:
        yield
    finally:
        for each, limit in zip(servers.values(), before, strict=True):
            set_priority(each, "redis-server", 0)
            each.run(f"taskset --all-tasks --cpu-list --pid 0-{last} {each.pid()}")
            each.redis().config_set("maxmemory", limit)
        servers["primary"].redis().flushall(asynchronous=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--keys", type=int, default=1_000_000)
    parser.add_argument("--rate", type=int, default=20_000)
    parser.add_argument("--rounds", type=int, default=10)
    parser.add_argument("--seconds", type=float, default=4)
    args = parser.parse_args()
    cache_instances = {
        name: each for name, each in instances.read_instances(INVENTORY).items() if name.startswith("cache")
    }
    roles = {"primary" if each.role() == "master" else "replica": each for each in cache_instances.values()}
    servers = {name: roles[name] for name in ("primary", "replica")}
    os.sched_setaffinity(0, {os.cpu_count() - 1})
    clients = {name: Client(each) for name, each in servers.items()}
    with prepare_servers(servers):
        servers["primary"].redis().flushall(asynchronous=True)
        write_test_keys(clients["primary"], args.keys)
        servers["primary"].redis(socket_timeout=90).execute_command("WAIT", 1, 60000)
        scanner = Scanner(servers["replica"], build_policy(), args.rate)
        scanner.start()
        scan = scanner.end()
        os.sched_setscheduler(0, os.SCHED_RR | os.SCHED_RESET_ON_FORK, os.sched_param(2))
        latencies, rate = measure_rounds(scanner, clients, args)
        os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))
    instances.close_tunnels(cache_instances)
    print(f"{datetime.date.today()}, {os.cpu_count()} cores, load average {os.getloadavg()[1]:.1f}, Redis 7.0")
    print(f"{args.rounds} rounds of {args.seconds:.0f} s; scan rate during the rounds: {rate:,.0f} keys/s")
    print(f"Full scan: {scan['keys']:,} keys in {scan['seconds']:.1f} s ({scan['keys'] / scan['seconds']:,.0f} keys/s)")
    print(f"Server time: {scan['busy']:.1f} s ({1e6 * scan['busy'] / scan['pages']:.0f} µs per page)")
    print(f"Scanner CPU time: {scan['processor']:.1f} s\n")
    print("| Server | Requests | Mean | Mean, scan | Median | Median, scan | p99 | p99, scan | Mean increase |")
    print("|---|---:|---:|---:|---:|---:|---:|---:|---:|")
    added, lines = zip(
        *(compare_latency(name, latencies[name, True], latencies[name, False]) for name in clients), strict=True
    )
    print("\n".join(lines))
    sys.exit(scan["seconds"] > LIMIT_SECONDS or max(added) > LIMIT_LATENCY)


if __name__ == "__main__":
    main()
