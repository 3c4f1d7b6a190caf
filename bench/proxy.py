#!/usr/bin/env python3
"""Compare redis-benchmark through the Redis proxy with a direct connection, and update docs/concepts/performance.md.

Recreates the hosts of molecule/redis_proxy, and uses its deployment without TLS. Exits with status 1 above the limits.
"""

import csv
import datetime
import os
import re
import statistics
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(ROOT / name) for name in ("tests/support", "tests/scenarios", "collections")]

import instances  # noqa: E402 - requires the paths above
from conftest import Playbook  # noqa: E402 - requires the paths above

INVENTORY = str(ROOT / "molecule/redis_proxy/inventory.yml")
PAGE = ROOT / "docs/concepts/performance.md"
BEGIN, END = "<!-- written by bench/proxy.py -->\n", "<!-- end of what bench/proxy.py writes -->"
MAX_ADDED_MILLISECONDS, MAX_MEGABYTES = 0.3, 50
REPEATS, REQUESTS = 3, {1: 20000, 50: 100000}


def run_benchmark(app, server, address, clients):
    """Return the medians of (requests per second, median latency in ms, p99 latency in ms)."""
    command = f"redis-benchmark -h {address} -p {server.port} -a {server.vars['redis_password']} -t set --csv"
    command += f" -c {clients} -n {REQUESTS[clients]}"
    runs = [next(csv.DictReader(app.run(command).splitlines())) for _repeat in range(REPEATS)]
    return [
        statistics.median(float(each[name]) for each in runs) for name in ("rps", "p50_latency_ms", "p99_latency_ms")
    ]


def measure():
    """Return ({(clients, path): results}, the proxy's resident memory in MB)."""
    Playbook(INVENTORY).run()
    app, server = instances.read_instances(INVENTORY, "app")["app1"], instances.read_instances(INVENTORY)["queue1"]
    app.run("apt-get install --yes --no-install-recommends redis-tools")
    paths = {"direct": server.address, "proxy": "127.0.0.1"}
    results = {
        (clients, name): run_benchmark(app, server, address, clients)
        for clients in REQUESTS
        for name, address in paths.items()
    }
    sizes = app.run("for pid in $(pgrep -x haproxy); do runuser -u cistern-proxy -- cat /proc/$pid/status; done")
    return results, sum(map(int, re.findall(r"VmRSS:\s+(\d+)", sizes))) / 1024


def main():
    def manage_hosts(operation):
        subprocess.run([sys.executable, ROOT / "lab/hosts.py", operation, "-i", INVENTORY], check=True)

    manage_hosts("down")
    manage_hosts("up")
    try:
        results, megabytes = measure()
    finally:
        manage_hosts("down")
    added = results[1, "proxy"][1] - results[1, "direct"][1]
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    lines = ["| Clients | Connection | SET per second | Median | p99 |", "|---:|---|---:|---:|---:|"]
    lines += [
        f"| {clients} | {name} | {rate:,.0f} | {median:.2f} ms | {p99:.2f} ms |"
        for (clients, name), (rate, median, p99) in results.items()
    ]
    lines.append(
        f"\nThe proxy adds {added:.2f} ms for one client and uses {megabytes:.0f} MB. "
        f"Measured on {datetime.date.today()}, on one machine ({os.cpu_count()} cores, {memory:.0f} GB).\n"
    )
    print(text := "\n".join(lines))
    PAGE.write_text(re.sub(f"(?s){BEGIN}.*{END}", lambda _found: BEGIN + text + END, PAGE.read_text()))
    return added > MAX_ADDED_MILLISECONDS or megabytes > MAX_MEGABYTES


if __name__ == "__main__":
    sys.exit(main())
