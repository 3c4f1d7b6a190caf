#!/usr/bin/env python3
"""Convert, restart, back up and restore a full 2 GB cache under 1 MB/s of writes.

Needs 12 GB of memory. Updates the table in docs/concepts/reliability.md, and exits with status 1 if an operation fails
or exceeds its limits. The output of the playbooks goes to lab/.state/drill-large.log.
"""

import argparse
import contextlib
import datetime
import itertools
import os
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "scenarios"))
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "collections"))

import faults
import instances
import redis
import report
from background import Background
from backups import Backups
from conftest import Playbook, Run
from load import Load
from waiting import wait_for
from write_ledger import find_longest_gap

STANDALONE = str(Path(__file__).resolve().parent / "full_cache/hosts.yml")
SENTINEL = str(Path(STANDALONE).with_name("sentinel.yml"))
LOG = instances.ROOT / "lab/.state/drill-large.log"
MAX_GAP_SECONDS = 3
MAX_RESTORE_MEMORY_RATIO = 1.3
DEFAULT_MEGABYTES = 2048
# 50 values of 1,000 bytes every 50 ms are 1 MB/s.
BATCH_SIZE = 50
BATCH_SECONDS = 0.05


def write_batch(client: redis.Redis, count: int) -> None:
    """Write new keys with values of 1,000 bytes, which compress to about a third."""
    client.mset({os.urandom(8).hex(): os.urandom(300).ljust(1000) for _ in range(count)})


class Writer(Background):
    """Writes 1 MB/s, and records the monotonic time of each acknowledged batch."""

    def __init__(self, client: redis.Redis) -> None:
        super().__init__()
        self.client = client
        self.acknowledged: list[float] = []

    def _run(self) -> None:
        sent = 0.0
        while not self._stop.wait(max(0, sent + BATCH_SECONDS - time.monotonic())):
            sent = time.monotonic()
            try:
                write_batch(self.client, BATCH_SIZE)
                self.acknowledged.append(time.monotonic())
            except redis.RedisError:
                self.client.connection_pool.disconnect()


def describe_largest_processes(cgroup: Path) -> str:
    """List processes by anonymous memory. A fork, such as redis-rdb-bgsave, includes the pages that it shares."""
    pids = []
    for directory, _directories, _files in os.walk(cgroup):
        with contextlib.suppress(OSError):
            pids += Path(directory, "cgroup.procs").read_text().split()
    found = []
    for pid in pids:
        with contextlib.suppress(OSError, IndexError):  # The process has exited.
            kilobytes = int(Path(f"/proc/{pid}/status").read_text().split("RssAnon:")[1].split()[0])
            program = Path(f"/proc/{pid}/cmdline").read_text(errors="replace").replace("\0", " ").split()[0]
            found.append((kilobytes >> 10, Path(program).name))
    return ", ".join(f"{name} {size} MB" for size, name in sorted(found, reverse=True)[:6])


class MemorySampler(Background):
    """Records the highest memory use of any machine in bytes: anonymous and shared memory, without the page cache."""

    def __init__(self, machines: list[instances.Instance]) -> None:
        super().__init__()
        names = [machine.vars["lab_container"] for machine in machines]
        cgroups = faults.run_podman("inspect", "--format", "{{.State.CgroupPath}}", *names).split()
        root = "/sys/fs/cgroup/memory" if Path("/sys/fs/cgroup/memory").exists() else "/sys/fs/cgroup"
        self.cgroups = {name: Path(f"{root}{cgroup}") for name, cgroup in zip(names, cgroups, strict=True)}
        self.began = time.monotonic()
        self.peaks = dict.fromkeys(names, 0)
        # {machine: the time of its peak, and its largest processes then}
        self.details: dict[str, str] = {}
        self._sample()

    @property
    def peak(self) -> int:
        return max(self.peaks.values())

    def _sample(self) -> None:
        for machine, cgroup in self.cgroups.items():
            stat = dict(map(str.split, (cgroup / "memory.stat").read_text().splitlines()))
            # The names in cgroup v2 and v1.
            names = ("anon", "shmem") if "anon" in stat else ("total_rss", "total_shmem")
            anonymous, shared = (int(stat[name]) for name in names)
            if anonymous + shared > self.peaks[machine]:
                self.peaks[machine] = anonymous + shared
                self.details[machine] = (
                    f"  {machine}: {self.peaks[machine] >> 20} MB ({shared >> 20} MB shared) after "
                    f"{time.monotonic() - self.began:.0f} s: {describe_largest_processes(cgroup)}"
                )

    def _run(self) -> None:
        while not self._stop.wait(0.1):
            self._sample()


class Drill:
    def __init__(self, megabytes: int) -> None:
        self.size = megabytes << 20
        self.config = {"redis_config": {"maxmemory": f"{megabytes}mb"}}
        self.machines = list(instances.read_instances([STANDALONE, SENTINEL]).values())
        self.has_passed = True
        self.backed_up: dict[str, str] = {}
        first = self.machines[0]
        self.direct = Load(address=(first.address, first.port), password=first.vars["redis_password"])
        self.discovered = Load(
            sentinels=[(each.address, each.sentinel_port) for each in self.machines],
            name="cache",
            password=first.vars["redis_password"],
            sentinel_password=first.vars["redis_sentinel_password"],
        )

    def run(self, name: str, **variables: str) -> Run:
        run = Playbook(STANDALONE).run(self.config | variables, ["--inventory", SENTINEL], name=name)
        with LOG.open("a", encoding="utf-8") as log:
            log.write(run.output)
        return run

    def fill(self) -> None:
        client = self.direct.client(timeout=60)
        while not client.info("stats")["evicted_keys"]:
            write_batch(client, 2000)

    def rerun(self) -> None:
        run = self.run("redis")
        assert not run.changed, run.output

    def back_up(self) -> None:
        self.backed_up = {f"marker:{number}": os.urandom(8).hex() for number in range(1000)}
        self.discovered.client(timeout=60).mset(self.backed_up)
        self.run("redis_backup", cistern_target="cache")

    def verify(self) -> None:
        jobs = [Backups(machine, store=None) for machine in self.machines]
        print(*(job.run("verify") for job in jobs), sep="\n")
        assert any(job.facts()["verify"]["at"] for job in jobs)

    def restore(self) -> None:
        self.discovered.client(timeout=60).delete(*self.backed_up)
        self.run("redis_restore", cistern_target="cache", redis_restore_to="latest")
        for machine in self.machines:
            client = machine.direct(seconds=60)
            # The full cache has been evicting keys since the restore.
            assert len({*client.mget(self.backed_up)} & {*self.backed_up.values()}) > 0.8 * len(self.backed_up)
            assert client.info("memory")["used_memory"] > 0.8 * self.size

    def measure(self, title: str, action: Callable[[], object], load: Load, is_restore: bool = False) -> str:
        """Run an operation under writes, and return its table row."""
        with Writer(load.client()) as writer, MemorySampler(self.machines) as memory:
            wait_for(lambda: writer.acknowledged, 60)
            began = time.monotonic()
            action()
            ended = time.monotonic()
            wait_for(lambda: writer.acknowledged[-1] > ended, 60)
        gap = find_longest_gap(writer.acknowledged, writer.acknowledged[0], writer.acknowledged[-1])[0]
        paused, _resumed = max(itertools.pairwise(writer.acknowledged), key=lambda pair: pair[1] - pair[0])
        ratio = memory.peak / self.size
        has_passed = ratio < MAX_RESTORE_MEMORY_RATIO if is_restore else gap <= MAX_GAP_SECONDS
        self.has_passed &= has_passed
        title += "" if has_passed else " (**above its limit**)"
        row = f"| {title} | {ended - began:.0f} s | {gap:.1f} s | {memory.peak >> 20:,} MB | {ratio:.2f} |"
        print(row, *memory.details.values(), sep="\n")
        print(f"  The longest write gap began after {paused - memory.began:.0f} s.", flush=True)
        return row

    def run_operations(self) -> Iterator[str]:
        Playbook(STANDALONE).run(self.config)
        self.fill()
        yield self.measure("Conversion from standalone", lambda: self.run("redis"), self.direct)
        load = self.discovered
        yield self.measure("Rolling restart", lambda: self.run("redis_restart", cistern_target="cache"), load)
        yield self.measure("Backup", self.back_up, load)
        yield self.measure("Verification", self.verify, load)
        yield self.measure("Restore", self.restore, load, is_restore=True)
        yield self.measure("Doctor", lambda: self.run("doctor"), load)
        yield self.measure("Run without changes", self.rerun, load)


def manage_hosts(operation: str) -> None:
    subprocess.run([sys.executable, instances.ROOT / "lab/hosts.py", operation, "-i", STANDALONE], check=True)


def main() -> bool:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument(
        "--megabytes", type=int, default=DEFAULT_MEGABYTES, help="another size does not update the page"
    )
    parser.add_argument("--keep", action="store_true", help="keep the hosts after the run")
    args = parser.parse_args()
    manage_hosts("down")
    manage_hosts("up")
    LOG.write_text("")
    try:
        drill = Drill(args.megabytes)
        rows = list(drill.run_operations())
        version = drill.machines[0].direct().info("server")["redis_version"]
    finally:
        if not args.keep:
            manage_hosts("down")
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    lines = [
        "| Operation | Duration | Longest write gap | Peak memory of a machine | Relative to `maxmemory` |",
        "|---|---:|---:|---:|---:|",
        *rows,
        f"\nMeasured on {datetime.date.today()}, on one machine ({os.cpu_count()} cores, {memory:.0f} GB); "
        f"Redis {version}.\n",
    ]
    if args.megabytes == DEFAULT_MEGABYTES:
        report.replace_section("large", "\n".join(lines))
    return not drill.has_passed


if __name__ == "__main__":
    sys.exit(main())
