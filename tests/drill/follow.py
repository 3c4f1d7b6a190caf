#!/usr/bin/env python3
"""Move 1 GB under writes from a hand-built server into a new Sentinel deployment.

Needs 8 GB of memory. Updates the table in docs/concepts/reliability.md, and exits with status 1 above a limit.
The output of the playbooks goes to lab/.state/drill-follow.log.
"""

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
import report
from conftest import Playbook
from large import write_batch

INVENTORY = str(instances.ROOT / "molecule/redis_recovery/migration.yml")
LOG = instances.ROOT / "lab/.state/drill-follow.log"
DATA_BYTES = 1 << 30
MAX_GAP_SECONDS = 3


def manage_hosts(operation: str) -> None:
    subprocess.run([sys.executable, instances.ROOT / "lab/hosts.py", operation, "-i", INVENTORY], check=True)


def measure() -> bool:
    """Run the migration, publish its result, and return whether it is within the limits."""
    machine = instances.read_instances(INVENTORY, "external")["old"]
    first = instances.read_instances(INVENTORY)["cache1"]
    old = external_primary.install(machine, machine.vars["redis_password"])
    new = external_primary.connect_through_sentinel(first)
    while old.info("memory")["used_memory"] < DATA_BYTES:
        write_batch(old, 2000)
    existing = old.dbsize()
    variables = {
        "redis_config": {"maxmemory": "2gb"},
        "redis_external_primary": {"host": machine.address, "password": machine.vars["redis_password"]},
    }
    with external_primary.MovingWriter(old, new, value="x" * 1000) as writer, LOG.open("w", 1, "utf-8") as log:
        began = time.monotonic()
        log.write(Playbook(INVENTORY).run(variables).output)
        followed = time.monotonic()
        log.write(Playbook(INVENTORY).run(variables | {"cistern_target": "cache"}, name="redis_promote").output)
        ended = time.monotonic()
        writer.wait_for_writes("new")
    lost = max(writer.count_lost(), existing + len(writer.keys) - new.dbsize())
    remainder = ended - max(writer.acknowledged["old"].values())
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    text = (
        "| Installation and copy | Acknowledged writes lost | Pause to first write | Pause to end of playbook |\n"
        "|---:|---:|---:|---:|\n"
        f"| {followed - began:.0f} s | {lost} of {len(writer.keys)} | {writer.gap:.2f} s | {remainder:.0f} s |\n"
        f"\nMeasured on {datetime.date.today()}, on one machine ({os.cpu_count()} cores, {memory:.0f} GB); "
        f"Redis {new.info('server')['redis_version']}.\n"
    )
    print(text)
    report.replace_section("follow", text)
    return lost == 0 and writer.gap <= MAX_GAP_SECONDS


if __name__ == "__main__":
    manage_hosts("down")
    manage_hosts("up")
    try:
        sys.exit(not measure())
    finally:
        manage_hosts("down")
