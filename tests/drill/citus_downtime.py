#!/usr/bin/env python3
"""Measure the write downtime of a rolling restart and an upgrade of Citus, on new hosts of molecule/citus.

Exits with status 1 if an acknowledged write is lost or the downtime exceeds the limit.
"""

import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / path) for path in ("collections", "tests/support", "tests/scenarios")]

import apt_archive  # noqa: E402
import chat_tables  # noqa: E402
import citus_archive  # noqa: E402
import citus_load  # noqa: E402
import nodes  # noqa: E402
from conftest import Playbook  # noqa: E402

INVENTORY = str(ROOT / "molecule/citus/inventory.yml")
MAX_DOWNTIME_SECONDS = 5
# The upgrade comes first because it would revert the setting.
EVENTS = {
    "upgrade": ("citus_upgrade", {"cistern_target": "chat"}),
    "rolling restart": ("citus", {"citus_config": {"max_locks_per_transaction": 160}}),
}


def molecule(command):
    subprocess.run([sys.executable, "-m", "molecule", command, "--scenario-name", "citus"], cwd=ROOT, check=True)


def measure():
    """Run the events on converged hosts and return the names of those that missed a limit."""
    playbook, coordinator = Playbook(INVENTORY), nodes.get_coordinator(nodes.read_nodes(INVENTORY))
    chat_tables.create_tables(coordinator)
    playbook.run()
    with coordinator.connect() as connection:
        citus_load.create_conversations(connection)
    [archive] = apt_archive.read_hosts(INVENTORY, "archive")
    citus_archive.publish_release(archive, list(citus_archive.fetch_packages(archive))[-1])
    missed = []
    for event, (name, variables) in EVENTS.items():
        with citus_load.Load(coordinator.place()) as load:
            playbook.run(variables, name=name)
            load.wait_steady()
        lost = load.missing()
        print(f"Citus {event}: {load.summary()}, {len(lost)} writes lost", flush=True)
        if lost or load.gap() >= MAX_DOWNTIME_SECONDS:
            missed.append(event)
    return missed


def main():
    molecule("destroy")
    try:
        molecule("converge")
        missed = measure()
    finally:
        molecule("destroy")
    if missed:
        sys.exit(f"Limit missed: {', '.join(missed)}")


if __name__ == "__main__":
    main()
