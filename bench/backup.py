#!/usr/bin/env python3
"""Measure how much latency a Redis backup adds for a client of the primary.

Creates three servers under Sentinel and an SFTP host. A client sends requests at a constant rate, alternately
during a backup and for the same time without one. Values are rewritten before each backup to prevent deduplication.

There are two CPU layouts. In the first, the primary's host has a dedicated core, as in production, and both the primary
and the client have real-time priority (SCHED_RR, requires root). In the second, all hosts share all cores and only the
client has real-time priority.

Takes 30 minutes on an idle machine with at least two cores, so `make bench` does not include it. A run with default
options updates docs/recovery/redis-backup.md; any other run only prints its results.

    python bench/backup.py --keys 10000 --rounds 2 --keep      a short run that keeps the hosts
"""

import argparse
import contextlib
import datetime
import os
import random
import statistics
import subprocess
import sys
import time
from pathlib import Path

import provisioners

sys.path[:0] = [str(provisioners.ROOT / "tests/support"), str(provisioners.ROOT / "collections")]

import backups  # noqa: E402 - needs sys.path
import cache_report  # noqa: E402
import instances  # noqa: E402
from waiting import wait_for  # noqa: E402

INVENTORY = provisioners.INVENTORY / "backup.yml"
NETWORK, SUBNET = "bench-backup", "10.213.91"
LAB = provisioners.ROOT / "lab/podman"
LAST_CORE = os.cpu_count() - 1
EVERY_CORE = f"0-{LAST_CORE}"
# {layout: (cores of the primary's host and the client, cores of all other hosts)}. LIMIT applies to the first.
DEDICATED, SHARED = "dedicated core", "shared cores"
CORES = {DEDICATED: (str(LAST_CORE), f"0-{LAST_CORE - 1}"), SHARED: (EVERY_CORE, EVERY_CORE)}
LIMIT = 0.05
VALUE_BYTES = 100
PAGE = provisioners.ROOT / "docs/recovery/redis-backup.md"
BEGIN, END = "<!-- written by bench/backup.py -->\n", "<!-- end of what bench/backup.py writes -->"
# Create an SFTP-only account for the repository.
SFTP_SETUP = """
id -u vault > /dev/null 2>&1 || useradd --home-dir /srv/vault --create-home --shell /usr/sbin/nologin vault
install --mode 644 /home/ops/.ssh/authorized_keys /etc/ssh/vault_keys
printf '%s\\n' 'Match User vault' 'AuthorizedKeysFile /etc/ssh/vault_keys' 'ForceCommand internal-sftp' \
    > /etc/ssh/sshd_config.d/vault.conf
systemctl reload ssh
"""


def build_inventory():
    lab_file = "{{ lookup('ansible.builtin.file', __lab_state ~ '/%s') }}"
    backup = {
        "repository": f"sftp:vault@{SUBNET}.21:/srv/vault/cache",
        "password": provisioners.PASSWORD,
        "ssh_key": lab_file % "id_ed25519",
        "known_hosts": lab_file % "known_hosts",
        # The benchmark starts these jobs itself.
        "schedule": "yearly",
        "verify": "yearly",
    }
    settings = {
        "redis_deployment": "cache",
        "redis_mode": "sentinel",
        "redis_password": provisioners.PASSWORD,
        "redis_sentinel_password": provisioners.PASSWORD,
        # Automatic snapshots would disturb some rounds and not others.
        "redis_group_config": {"maxmemory": "1gb", "save": ""},
        "redis_backup": backup,
    }
    cache = {f"cache{number}": {"ansible_host": f"{SUBNET}.1{number}"} for number in (1, 2, 3)}
    groups = {
        "redis": {"children": {"cache": {"hosts": cache, "vars": settings}}},
        "store": {"hosts": {"store1": {"ansible_host": f"{SUBNET}.21"}}},
    }
    return {"all": {"vars": {"lab_network": NETWORK, "lab_subnet": f"{SUBNET}.0/24"}, "children": groups}}


def manage_hosts(operation):
    command = [sys.executable, provisioners.ROOT / "lab/hosts.py", operation, "-i", INVENTORY]
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)


def provision_hosts():
    """Create and provision the hosts, and return {name: Redis instance}."""
    provisioners.write_json(INVENTORY, build_inventory())
    manage_hosts("up")
    subprocess.run([LAB, "exec", f"cistern-{NETWORK}-store1", "sh", "-ec", SFTP_SETUP], check=True)
    playbook = [
        Path(sys.executable).with_name("ansible-playbook"),
        "-i",
        INVENTORY,
        provisioners.ROOT / "playbooks/site.yml",
    ]
    provisioners.STATE.mkdir(exist_ok=True)
    with (provisioners.STATE / "backup.log").open("wb") as log:
        subprocess.run(playbook, check=True, stdout=log, stderr=subprocess.STDOUT)
    return instances.read_instances(INVENTORY)


class Deployment:
    """The servers, a client of the primary, and the backup job, which runs on the first replica by name."""

    def __init__(self, cache):
        wait_for(lambda: backups.is_replicating(cache), 60)
        self.cache, self.primary = cache, backups.find_primary(cache)
        self.backups = backups.Backups(backups.list_replicas(cache)[0], store=None)
        self.client = cache_report.Client(self.primary)

    def fill(self, keys):
        """Write new random values to `keys` keys, and wait for both replicas."""
        for first in range(0, keys, 20_000):
            numbers = range(first, min(first + 20_000, keys))
            self.client.insert(b"".join(build_command("SET", number) for number in numbers))
        assert self.primary.redis(socket_timeout=90).execute_command("WAIT", 2, 60000) == 2

    def pin_cores(self, primary_cores, other_cores):
        """Pin the primary's host and the client to the cpuset `primary_cores`, and all other hosts to `other_cores`."""
        for name in [*(each.name for each in self.cache.values()), "store1"]:
            cores = primary_cores if name == self.primary.name else other_cores
            update = [LAB, "update", "--cpuset-cpus", cores, f"cistern-{NETWORK}-{name}"]
            subprocess.run(update, check=True, stdout=subprocess.DEVNULL)
        first, _, last = primary_cores.partition("-")
        os.sched_setaffinity(0, range(int(first), int(last or first) + 1))

    def start_backup(self, cores):
        """Start the backup unit on each host, and return a predicate that is true once all have finished."""
        start = ["systemctl", "start", f"{self.backups.unit}@take"]
        runs = [
            subprocess.Popen(["taskset", "--cpu-list", cores, LAB, "exec", each.vars["lab_container"], *start])
            for each in self.cache.values()
        ]
        return lambda: all(run.poll() is not None for run in runs)

    def verify(self):
        """Verify the newest backup, and return (its size in bytes, verification time in seconds)."""
        self.backups.run("verify")
        facts = self.backups.facts()
        return facts["snapshots"][0]["bytes"], facts["verify"]["seconds"]

    def request(self, keys, rate, is_done):
        """Send `rate` requests per second, 10% of them writes, until is_done(). Return the latencies in seconds.

        A request that is delayed by the previous one is timed from its scheduled start, to avoid coordinated omission.
        """
        latencies, scheduled, answered = [], time.perf_counter(), 0.0
        while len(latencies) % 50 or not is_done():
            scheduled += 1 / rate
            request = build_command("GET" if len(latencies) % 10 else "SET", random.randrange(keys))
            time.sleep(max(0.0, scheduled - time.perf_counter()))
            started = scheduled if scheduled < answered else time.perf_counter()
            self.client.request(request)
            answered = time.perf_counter()
            latencies.append(answered - started)
        return latencies


def build_command(operation, number):
    # Hex encoding makes the values about 50% compressible.
    value = [random.randbytes(VALUE_BYTES // 2).hex()] if operation == "SET" else []
    return cache_report.encode_command(operation, f"user_profile:{number}", *value)


def make_timer(seconds):
    until = time.monotonic() + seconds
    return lambda: time.monotonic() > until


@contextlib.contextmanager
def apply_cpu_layout(deployment, cores):
    """Apply a CPU layout, and give real-time priority to the client and to a primary with a dedicated core.

    CPU sleep states are disabled, because waking an idle core adds more latency than a backup does.
    """
    primary_cores, other_cores = CORES[cores]
    deployment.pin_cores(primary_cores, other_cores)
    cache_report.set_priority(deployment.primary, "redis-server", 2 if cores == DEDICATED else 0)
    with open("/dev/cpu_dma_latency", "wb", buffering=0) as latency:
        latency.write(bytes(4))
        os.sched_setscheduler(0, os.SCHED_RR | os.SCHED_RESET_ON_FORK, os.sched_param(2))
        try:
            yield other_cores
        finally:
            os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))
            cache_report.set_priority(deployment.primary, "redis-server", 0)


def measure_backup_latency(deployment, keys, args, cores):
    """Return (latencies per round with a backup, latencies per round without, backup durations), in seconds."""
    latencies, durations, last_duration = {True: [], False: []}, [], 0
    with apply_cpu_layout(deployment, cores) as other_cores:
        for number in range(args.rounds):
            deployment.fill(keys)
            for backed_up in (False, True) if number % 2 else (True, False):
                time.sleep(1)
                started = time.monotonic()
                is_done = deployment.start_backup(other_cores) if backed_up else make_timer(last_duration)
                latencies[backed_up].append(deployment.request(keys, args.rate, is_done))
                if backed_up:
                    last_duration = time.monotonic() - started
                    durations.append(deployment.backups.facts()["run"]["seconds"])
    return latencies[True], latencies[False], durations


def measure_all(deployment, args):
    """Return (relative increases of mean latency with a dedicated core, latency table rows, backup table rows)."""
    added, latency_rows, backup_rows = [], [], []
    for keys in args.keys:
        deployment.primary.redis().flushall()
        for cores in CORES:
            with_backup, without, durations = measure_backup_latency(deployment, keys, args, cores)
            increase, line = cache_report.compare_latency(f"{keys:,}, {cores}", with_backup, without)
            print(line, flush=True)
            latency_rows.append(line)
            if cores == DEDICATED:
                added.append(increase)
                size, seconds = deployment.verify()
                backup_rows.append(
                    f"| {keys:,} | {size / 1e6:.1f} MB | {statistics.median(durations):.1f} s | {seconds:.1f} s |"
                )
    return added, latency_rows, backup_rows


def format_markdown(args, load, latency, backup_rows):
    date, memory = datetime.date.today(), os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / (1 << 30)
    return "\n".join(
        [
            "| Keys | Backup size | Backup time | Verification time |\n|---:|---:|---:|---:|",
            *backup_rows,
            "",
            "| Keys, CPU layout | Requests | Mean | Mean, backup | Median | Median, backup | p99 | p99, backup "
            "| Mean increase |",
            "|---|---:|---:|---:|---:|---:|---:|---:|---:|",
            *latency,
            "",
            f"Latency in µs over {args.rounds} rounds at {args.rate:,} requests/s. Measured on {date} with "
            f"{os.cpu_count()} cores, {memory:.0f} GB of RAM and an initial load average of {load:.1f}.\n",
        ]
    )


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--keys", type=int, nargs="+", default=[10_000, 1_000_000])
    parser.add_argument("--rate", type=int, default=1000, help="requests per second")
    parser.add_argument("--rounds", type=int, default=10)
    parser.add_argument("--keep", action="store_true", help="keep the hosts after the run")
    args, load = parser.parse_args(), os.getloadavg()[0]
    try:
        deployment = Deployment(provision_hosts())
        added, latency_rows, backup_rows = measure_all(deployment, args)
        instances.close_tunnels(deployment.cache)
    finally:
        if not args.keep:
            manage_hosts("down")
    text = format_markdown(args, load, latency_rows, backup_rows)
    print(f"\n{text}")
    if args == parser.parse_args([]):
        before, _begin, rest = PAGE.read_text(encoding="utf-8").partition(BEGIN)
        PAGE.write_text(before + BEGIN + text + END + rest.partition(END)[2], encoding="utf-8")
    sys.exit(max(added) > LIMIT)


if __name__ == "__main__":
    main()
