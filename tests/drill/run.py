#!/usr/bin/env python3
"""Inject faults and run operations under load, and measure lost writes and downtime: `make drill`.

    tests/drill/run.py                          all events; updates docs/concepts/reliability.md
    tests/drill/run.py cluster                  all events of one drill; updates its table
    tests/drill/run.py switchover partition     selected events; only prints the results
    tests/drill/run.py --keep                   keep the hosts after the run
    tests/drill/run.py --list                   list the drills and their events

Recreates and provisions the hosts of several Molecule scenarios, which must not be in use. After each event,
redis.yml runs with and without --check, and must report no changes. Exits with status 1 if an event fails.
"""

import argparse
import dataclasses
import gc
import subprocess
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "scenarios"))
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "collections"))

import cluster_events
import lifecycle_events
import redis
import report
import security_events
import sentinel_events
from cluster import Cluster
from conftest import Playbook
from deployment import SentinelDeployment
from event import Events
from heartbeat import Heartbeat
from instances import ROOT
from redis.exceptions import RedisClusterException

ERRORS = (AssertionError, redis.RedisError, RedisClusterException, OSError, subprocess.SubprocessError)


@dataclasses.dataclass
class Drill:
    """A deployment class, the Molecule scenario that provides its hosts, and the events to run on it."""

    kind: type
    scenario: str
    events: Events
    result_class: type = report.EventResult
    inventory: str = "inventory.yml"


DRILLS = {
    "sentinel": Drill(SentinelDeployment, "redis_sentinel", sentinel_events.EVENTS),
    "cluster": Drill(Cluster, "redis_cluster", cluster_events.EVENTS),
    "security-cluster": Drill(
        security_events.SecuredCluster, "redis_cluster", security_events.EVENTS, result_class=report.TransitionResult
    ),
    "lifecycle": Drill(
        lifecycle_events.HandBuilt, "redis_packages", lifecycle_events.LIFECYCLE, inventory="hand_built.yml"
    ),
    "migration": Drill(lifecycle_events.Migrating, "valkey", lifecycle_events.MIGRATION, inventory="migration.yml"),
}


def manage_hosts(operation, inventory):
    subprocess.run([sys.executable, ROOT / "lab" / "hosts.py", operation, "-i", inventory], check=True)


def run_event(deployment, event, problems):
    """Run an event, then check recovery and idempotence. Append failures to `problems` and return the event's note."""
    details = ""
    try:
        deployment.load.wait_steady(3)
        details = event.action(deployment) or ""
    except ERRORS as error:
        problems.append(str(error) or repr(error))
        deployment.end_faults()
    try:
        began = time.monotonic()
        deployment.wait_until_healthy()
        print(f"    healthy after another {time.monotonic() - began:.1f} s", flush=True)
        deployment.load.wait_steady()
        deployment.settle()
        primaries = deployment.primaries()
        again = deployment.run()
        if again.changed:
            problems.append(f"the next run of redis.yml changed {again.changed}:\n{again.output}")
        if deployment.primaries() != primaries:
            problems.append(f"the next run of redis.yml changed the primaries; they were {primaries}")
        checked = deployment.check()
        if checked.changed:
            problems.append(f"check mode reported {checked.changed} changes after the event:\n{checked.output}")
        deployment.load.wait_steady()
    except ERRORS as error:
        problems.append(str(error) or repr(error))
    return details


def measure(deployment, event, timeout, kind):
    """Run one event under load, and return its measurements as an instance of `kind`."""
    problems = []
    # The cluster clients of earlier events stay connected until they are collected, which can make a run refuse.
    gc.collect()
    if event.before:
        try:
            event.before(deployment)
        except ERRORS as error:
            problems.append(f"event setup failed: {error}")
    with Heartbeat() as machine, deployment.new_load() as load:
        details = run_event(deployment, event, problems)
    try:
        load.verify()
        load.forget()
        if differences := deployment.compare_content():
            problems.append(f"{len(differences)} keys differ: {'; '.join(differences[:5])}")
    except ERRORS as error:
        problems.append(f"could not check for lost writes: {error!r}")
    result = load.result()
    print(f"    {result.summary()}")
    return kind(event, result, machine.gap(load), timeout, details, problems)


def run_events(deployment, selected_events, kind=report.EventResult):
    """Run events in order and return their results. Stop if the deployment does not recover."""
    deployment.wait_until_healthy()
    deployment.write_content()
    timeout = int(deployment.settings()[deployment.timeout]) / 1000
    results = []
    for number, event in enumerate(selected_events, 1):
        print(f"{time.strftime('%H:%M:%S')} {number} of {len(selected_events)}: {event.title}", flush=True)
        outcome = measure(deployment, event, timeout, kind)
        results.append(outcome)
        for reason in outcome.failures():
            print(f"    FAILED: {reason}")
        if outcome.details:
            print(f"    {outcome.details}")
        if deployment.find_problems():
            print("    the deployment did not recover; skipping the remaining events")
            break
    return results


def run_drill(name, names, inventory, keep):
    """Create a drill's hosts, run the named events and return their results. Update the table if all events ran."""
    chosen = DRILLS[name]
    manage_hosts("down", inventory)
    manage_hosts("up", inventory)
    try:
        deployment = chosen.kind(inventory, Playbook(str(inventory.resolve())))
        deployment.provision()
        results = run_events(deployment, [chosen.events[each] for each in names], chosen.result_class)
        settings = deployment.settings() if len(results) == len(chosen.events) else None
    finally:
        if not keep:
            manage_hosts("down", inventory)
    report.print_table(results)
    if settings:
        report.write_page(name, results, settings)
    return results


def select_events(selection):
    """Return {drill: [event name]} for a list of drill and event names. An empty list selects everything."""
    known = {name for each in DRILLS.values() for name in each.events} | set(DRILLS)
    unknown = [word for word in selection if word not in known]
    if unknown:
        raise ValueError(f"unknown event {unknown[0]}; choose from {', '.join(sorted(known))}")
    found = {
        name: [event for event in each.events if not selection or name in selection or event in selection]
        for name, each in DRILLS.items()
    }
    return {name: names for name, names in found.items() if names}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("events", nargs="*", metavar="event", help=f"an event, or a drill: {', '.join(DRILLS)}")
    parser.add_argument("--inventory", type=Path, help="use this inventory instead of the scenario's (one drill only)")
    parser.add_argument("--keep", action="store_true", help="keep the hosts after the run")
    parser.add_argument("--list", action="store_true", help="list the events and exit")
    args = parser.parse_args()
    try:
        chosen = select_events(args.events)
    except ValueError as error:
        parser.error(str(error))
    if args.list:
        for name, names in chosen.items():
            print(f"{name}:", *(f"  {each:<26}{DRILLS[name].events[each].title}" for each in names), sep="\n")
        return
    if args.inventory and len(chosen) > 1:
        parser.error("--inventory applies to a single drill; specify one drill, or events of one drill")
    began = time.monotonic()
    results = []
    for name, names in chosen.items():
        inventory = args.inventory or ROOT / "molecule" / DRILLS[name].scenario / DRILLS[name].inventory
        results += run_drill(name, names, inventory, args.keep)
    failed = [each for each in results if each.failures()]
    count = sum(map(len, chosen.values()))
    print(f"\nRan {len(results)} of {count} events in {(time.monotonic() - began) / 60:.0f} min; {len(failed)} failed")
    sys.exit(bool(failed) or len(results) < count)


if __name__ == "__main__":
    main()
