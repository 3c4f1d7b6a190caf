#!/usr/bin/env python3
"""Compare a rolling reboot with planned switchovers under writes, on the hosts of molecule/shared_machines.

A run of both events updates docs/concepts/reliability.md. Exits with status 1 if an event misses a limit.
"""

import datetime
import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / path) for path in ("collections", "tests/support", "tests/scenarios")]

import chat_tables  # noqa: E402 - requires the path above
import citus_ha  # noqa: E402 - requires the path above
import report  # noqa: E402 - requires the path above
from conftest import Playbook  # noqa: E402 - requires the path above
from event import SWITCHOVER  # noqa: E402 - requires the path above
from shared_machines import BOOT_SECONDS, INVENTORY, Machines  # noqa: E402 - requires the path above

HEAD = (
    "| Event | Redis writes lost | Longest Redis write gap | Citus commits lost | Longest Citus write gap |\n"
    "|---|---:|---:|---:|---:|\n"
)


def switch_over(machines):
    Playbook(INVENTORY).run({"cistern_target": "cache"}, name="redis_switchover")
    for primary in machines.citus.wait_until_redundant().values():
        Playbook(INVENTORY).run({"cistern_target": primary.name}, name="citus_switchover")


def reboot(machines):
    boots = machines.read_boots()
    for name in boots:
        machines.run(name, "touch /run/reboot-required")
    print(Playbook(INVENTORY).run(name="reboot").output)
    assert sorted(machines.list_rebooted(boots)) == sorted(boots)


EVENTS = {
    "switchover": ("planned switchover of each primary", switch_over),
    "reboot": ("rolling reboot of all machines", reboot),
}


def measure(name, machines):
    """Run an event and return (its table row, whether it met the other drills' limits for a switchover)."""
    title, run = EVENTS[name]
    with machines.write() as (load, transfers):
        run(machines)
    lost_writes = load.verify()
    lost_commits = transfers.find_lost_transfers()
    result = load.result()
    outage = transfers.measure_outage()
    row = (
        f"| {title} | {len(lost_writes)} of {result.acknowledged} | {result.longest_write_gap:.2f} s "
        f"| {len(lost_commits)} of {sum(map(len, transfers.acknowledged))} | {outage:.1f} s |\n"
    )
    print(row, flush=True)
    is_intact = not lost_writes and not lost_commits and transfers.has_constant_total()
    citus_limit = citus_ha.EVENTS["coordinator-switchover"].max_outage_seconds
    return row, is_intact and result.longest_write_gap <= SWITCHOVER and outage <= citus_limit


def run_events(names):
    """Return the names of the events that failed."""
    machines = Machines()
    results = {name: measure(name, machines) for name in names}
    node = machines.citus.nodes["node1"]
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 1024**3
    redis = machines.redis["node1"].redis().info()["redis_version"]
    citus = " ".join(node.value("SELECT citus_version() AS v").split()[:2])
    note = (
        f"\nMeasured on {datetime.date.today()}, with the controller, clients and hosts on one machine "
        f"({os.cpu_count()} cores, {memory:.0f} GB); Redis {redis}, {citus}. Boots are delayed by {BOOT_SECONDS} s.\n"
    )
    if results.keys() == EVENTS.keys() and not chat_tables.is_stand_in(node):
        report.replace_section("reboot", HEAD + "".join(row for row, _has_passed in results.values()) + note)
    return [name for name, (_row, has_passed) in results.items() if not has_passed]


def run_molecule(command):
    subprocess.run([sys.executable, "-m", "molecule", command, "-s", "shared_machines"], cwd=ROOT, check=True)


def main():
    args = citus_ha.parse_arguments(__doc__, EVENTS)
    try:
        for command in () if args.provisioned else ("destroy", "converge"):
            run_molecule(command)
        failed = run_events(args.events or list(EVENTS))
    finally:
        if not (args.keep or args.provisioned):
            run_molecule("destroy")
    if failed:
        sys.exit(f"Failed: {', '.join(failed)}")


if __name__ == "__main__":
    main()
