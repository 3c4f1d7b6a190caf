#!/usr/bin/env python3
"""Time operations on one Sentinel deployment: in an inventory of its own, and as one of ten deployments.

The nine others either share its three machines and its Sentinels, or have three machines each. They exist only in the
inventory, so a run that inspects or changes them fails. The inventories alternate within each round. Exits with an
error if a median takes over 1.3 times as long as in the deployment's own inventory. BENCH_REPEAT sets the rounds.
"""

import os
import re
import statistics
import sys
from typing import NamedTuple

import provisioners
import run

MAX_TIME_RATIO = 1.3
MACHINES = 3
OTHER_DEPLOYMENTS = 9
OPERATIONS = ("redis_restart", "redis_switchover")
ALONE, SHARED, SEPARATE = "own inventory", "ten on shared machines", "ten on separate machines"


class Sample(NamedTuple):
    wall_seconds: float
    # Of the controller only.
    cpu_seconds: float
    # One for each task and host, including skipped tasks.
    task_results: float


class Operation(provisioners.CisternSentinel):
    """A playbook for the deployment `bench`. All layouts use the same hosts."""

    def __init__(self, name: str, layout: str) -> None:
        super().__init__("targets", 8)
        self.name, self.layout = name, layout

    def prepare(self, count, maxmemory):
        hosts = self.hosts(count)
        groups = {"bench": {"hosts": {name: {"ansible_host": address} for name, address in hosts.items()}}}
        for number in range(1, 1 if self.layout == ALONE else OTHER_DEPLOYMENTS + 1):
            name = f"other{number}"
            missing = [f"192.0.2.{count * number + index}" for index in range(count)]
            addresses = hosts.values() if self.layout == SHARED else missing
            groups[name] = {
                "hosts": {f"{name}-{index}": {"ansible_host": address} for index, address in enumerate(addresses)},
                "vars": {"redis_deployment": name, "redis_instance": name, "redis_port": 6379 + number},
            }
        inventory = {"redis": {"children": groups, "vars": self.settings(maxmemory)}}
        provisioners.write_json(provisioners.INVENTORY / f"{self.slug}.yml", inventory)

    def playbook(self):
        return provisioners.ROOT / "playbooks" / f"{self.name}.yml"

    def command(self, count, maxmemory):
        return [*super().command(count, maxmemory), *(["-e", "cistern_target=bench"] if self.name != "redis" else [])]

    def measure(self) -> Sample:
        before = os.times()
        wall_seconds = self.run(MACHINES, run.SMALL)
        after = os.times()
        recap = (provisioners.STATE / f"{self.slug}.log").read_text().rpartition("PLAY RECAP")[2]
        return Sample(
            wall_seconds=wall_seconds,
            cpu_seconds=after.children_user + after.children_system - before.children_user - before.children_system,
            task_results=sum(map(int, re.findall(r"(?:ok|skipped)=(\d+)", recap))),
        )


def compare_layouts(name: str, repeat: int) -> bool:
    """Print the medians of an operation in each layout. Return whether they are within the limit."""
    samples = {layout: [] for layout in (ALONE, SHARED, SEPARATE)}
    for _round in range(repeat):
        for layout, own in samples.items():
            own.append(Operation(name, layout).measure())
    medians = {layout: Sample(*map(statistics.median, zip(*own, strict=True))) for layout, own in samples.items()}
    alone = medians[ALONE]
    for layout, each in medians.items():
        print(
            f"{name}, {layout}: {each.wall_seconds:.1f} s (ratio {each.wall_seconds / alone.wall_seconds:.2f}, limit "
            f"{MAX_TIME_RATIO}); {each.cpu_seconds:.1f} s of CPU (ratio {each.cpu_seconds / alone.cpu_seconds:.2f}); "
            f"{each.task_results:.0f} task results",
            flush=True,
        )
    return all(each.wall_seconds <= MAX_TIME_RATIO * alone.wall_seconds for each in medians.values())


def main() -> int:
    provisioners.compile_ansible()
    provisioners.STATE.mkdir(exist_ok=True)
    setup = Operation("redis", ALONE)
    try:
        run.recreate_hosts([setup], MACHINES)
        setup.run(MACHINES, run.SMALL)
        results = [compare_layouts(name, int(os.environ.get("BENCH_REPEAT", "5"))) for name in OPERATIONS]
    except provisioners.RunFailed as error:
        sys.exit(f"bench: {error}")
    finally:
        run.manage_hosts("down", setup.hosts(MACHINES))
    return int(not all(results))


if __name__ == "__main__":
    sys.exit(main())
