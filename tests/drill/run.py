#!/usr/bin/env python3
"""Break deployments in every way there is, under load, and count what is lost: `make drill`.

    tests/drill/run.py                          all events, most of an hour; writes docs/reliability.md
    tests/drill/run.py cluster                  those of one deployment (see --list); writes its table
    tests/drill/run.py switchover partition     some; only prints
    tests/drill/run.py --keep                   leaves the hosts, broken or whole
    tests/drill/run.py --list                   the events

Starts the hosts of molecule/redis_sentinel, redis_cluster and app anew and provisions them. Each event is followed
by a run of redis.yml and one with --check, and both must find nothing to do. Exits 1 when an event misses a limit.
"""

import argparse
import dataclasses
import subprocess
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "effects"))
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "collections"))
sys.path.append(str(Path(__file__).resolve().parents[2] / "examples/chat/tests"))

import application_events
import cluster_events
import events
import redis
import report
import security_events
from cluster import Cluster
from conftest import Playbook
from deployment import Watched
from event import Events
from heartbeat import Heartbeat
from instances import ROOT
from redis.exceptions import RedisClusterException

ERRORS = (AssertionError, redis.RedisError, RedisClusterException, OSError, subprocess.SubprocessError)


@dataclasses.dataclass
class Drill:
    """A kind of deployment, the scenario that has one, and what happens to it."""

    kind: type
    scenario: str
    events: Events
    figures: type = report.Figures


DRILLS = {
    "sentinel": Drill(Watched, "redis_sentinel", events.EVENTS),
    "cluster": Drill(Cluster, "redis_cluster", cluster_events.EVENTS),
    "application": Drill(application_events.Platform, "app", application_events.EVENTS),
    "security": Drill(
        security_events.SecuredWatched, "redis_sentinel", security_events.EVENTS, figures=report.Transition
    ),
    "security-cluster": Drill(
        security_events.SecuredCluster, "redis_cluster", security_events.EVENTS, figures=report.Transition
    ),
}


def hosts(verb, inventory):
    subprocess.run([sys.executable, ROOT / "lab" / "hosts.py", verb, "-i", inventory], check=True)


def happen(deployment, event, problems):
    """Let an event happen, and see that it left a whole deployment that a run finds nothing to do in."""
    told = ""
    try:
        deployment.load.wait_steady(3)
        told = event.happen(deployment) or ""
    except ERRORS as error:
        problems.append(str(error) or repr(error))
        deployment.end_faults()
    try:
        began = time.monotonic()
        deployment.wait_whole()
        print(f"    whole after another {time.monotonic() - began:.1f} s", flush=True)
        deployment.load.wait_steady()
        deployment.settle()
        primaries = deployment.primaries()
        again = deployment.run()
        if again.changed:
            problems.append(f"the next run of redis.yml changed {again.changed}:\n{again.output}")
        if deployment.primaries() != primaries:
            problems.append(f"the next run of redis.yml changed who is primary: {primaries} before")
        checked = deployment.check()
        if checked.changed:
            problems.append(f"a --check afterwards would change {checked.changed}:\n{checked.output}")
        deployment.load.wait_steady()
    except ERRORS as error:
        problems.append(str(error) or repr(error))
    return told


def measure(deployment, event, timeout, kind):
    """Return the figures of one event, of their kind."""
    problems = []
    if event.before:
        try:
            event.before(deployment)
        except ERRORS as error:
            problems.append(f"before the event: {error}")
    with Heartbeat() as machine, deployment.new_load() as load:
        told = happen(deployment, event, problems)
    try:
        load.verify()
        load.forget()
    except ERRORS as error:
        problems.append(f"nobody could be asked what is lost: {error!r}")
    result = load.result()
    print(f"    {result.summary()}")
    return kind(event, result, machine.gap(load), timeout, told, problems)


def drill(deployment, happening, kind=report.Figures):
    """Return the figures of events, one after the other; a deployment that stays broken ends it."""
    deployment.wait_whole()
    timeout = int(deployment.settings()[deployment.timeout]) / 1000
    found = []
    for number, event in enumerate(happening, 1):
        print(f"{time.strftime('%H:%M:%S')} {number} of {len(happening)}: {event.title}", flush=True)
        figures = measure(deployment, event, timeout, kind)
        found.append(figures)
        for reason in figures.missed():
            print(f"    MISSED: {reason}")
        if figures.told:
            print(f"    {figures.told}")
        if deployment.flaws():
            print("    the deployment stays broken; the events after it say nothing")
            break
    return found


def perform(name, names, inventory, keep):
    """Make the hosts of a drill, and let events happen; writes the table when they are all. Returns their figures."""
    chosen = DRILLS[name]
    hosts("down", inventory)
    hosts("up", inventory)
    try:
        deployment = chosen.kind(inventory, Playbook(str(inventory.resolve())))
        deployment.provision()
        found = drill(deployment, [chosen.events[each] for each in names], chosen.figures)
        settings = deployment.settings() if len(found) == len(chosen.events) else None
    finally:
        if not keep:
            hosts("down", inventory)
    report.print_table(found)
    if settings:
        report.write_page(name, found, settings)
    return found


def choose(words):
    """Return {drill: names of its events} for names of drills and of events; all where there are none."""
    known = {name for each in DRILLS.values() for name in each.events} | set(DRILLS)
    unknown = [word for word in words if word not in known]
    if unknown:
        raise ValueError(f"there is no event {unknown[0]}; there are {', '.join(sorted(known))}")
    found = {
        name: [event for event in each.events if not words or name in words or event in words]
        for name, each in DRILLS.items()
    }
    return {name: names for name, names in found.items() if names}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("events", nargs="*", metavar="event", help=f"or all of one: {', '.join(DRILLS)}")
    parser.add_argument("--inventory", type=Path, help="in place of the scenario's, for events of one deployment")
    parser.add_argument("--keep", action="store_true", help="leave the hosts")
    parser.add_argument("--list", action="store_true", help="only print the events")
    args = parser.parse_args()
    try:
        chosen = choose(args.events)
    except ValueError as error:
        parser.error(str(error))
    if args.list:
        for name, names in chosen.items():
            print(f"{name}:", *(f"  {each:<26}{DRILLS[name].events[each].title}" for each in names), sep="\n")
        return
    if args.inventory and len(chosen) > 1:
        parser.error("--inventory is for events of one deployment: add one, or name events")
    began = time.monotonic()
    found = []
    for name, names in chosen.items():
        inventory = args.inventory or ROOT / "molecule" / DRILLS[name].scenario / "inventory.yml"
        found += perform(name, names, inventory, args.keep)
    missed = [each for each in found if each.missed()]
    count = sum(map(len, chosen.values()))
    print(f"\n{len(found)} of {count} events, {len(missed)} missed; {(time.monotonic() - began) / 60:.0f} minutes")
    sys.exit(bool(missed) or len(found) < count)


if __name__ == "__main__":
    main()
