"""What the stage `changes` and the soak test do to each stack. docs/development/testing.md explains how to add a row.

The expected effect of an edit comes from the variable's reference entry, unless a row names an exception.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence

from promises import Effect, get_promise
from stack import DELETE, REVERT

STANDALONE, SENTINEL, CLUSTER, CITUS = STACKS = ("standalone", "sentinel", "cluster", "citus")


@dataclasses.dataclass(frozen=True)
class Step:
    """Edit the inventory, and run an operation's playbook or else the routine run.

    `edits` is {variable: value} and {"group/host": host variables}. Each text in `shows` must be in a fact of probe.py
    afterwards. `prepare` is a shell command for the application host. `runs` is the number of routine runs that the
    documentation prescribes.
    """

    effect: Effect
    edits: Mapping[str, object] = dataclasses.field(default_factory=dict)
    shows: Sequence[str] = ()
    operation: str = ""
    arguments: Mapping[str, object] = dataclasses.field(default_factory=dict)
    prepare: str = ""
    runs: int = 1


@dataclasses.dataclass(frozen=True)
class Case:
    """Steps that end with the stack's own inventory. Cases that are not `alone` share their runs with others."""

    name: str
    stack: str
    steps: Sequence[Step]
    alone: bool = True


def change(stack: str, variable: str, *values, shows="", effect=None, alone=False, runs=1) -> Case:
    """Give a variable each of the values in turn, and then revert it. `{}` in `shows` stands for the value."""
    effect = effect or get_promise(variable).effect
    steps = [
        Step(effect, {variable: value}, [shows.format(value)] if shows and value != DELETE else [], runs=runs)
        for value in values
    ]
    if not effect.is_refused:
        steps.append(Step(effect, {variable: REVERT}, runs=runs))
    name = variable + ("-deleted" if values == (DELETE,) else "") + ("-refused" if effect.is_refused else "")
    return Case(name, stack, steps, alone or effect.is_refused)


def operate(stack: str, operation: str, effect: Effect, target: str = "orders", **arguments) -> Case:
    step = Step(effect, operation=operation, arguments={"cistern_target": target, **arguments})
    return Case(operation, stack, [step])


def set_on_hosts(group: str, hosts: Mapping[str, object], variable: str, effect=None, **options) -> list[Step]:
    """Return the steps that set a variable for each host, and delete it again."""
    effect = effect or get_promise(variable).effect
    steps = [Step(effect, {f"{group}/{host}": {variable: value} for host, value in hosts.items()}, **options)]
    return steps if effect.is_refused else [*steps, Step(effect, {f"{group}/{host}": REVERT for host in hosts})]


def build_batches(cases: Sequence[Case]) -> list[list[Case]]:
    """Group one stack's cases: a batch for the live changes, one for the restarts, and each of the others alone."""
    shared = [case for case in cases if not case.alone]
    batches = [[case for case in shared if case.steps[0].effect == effect] for effect in (LIVE, RESTART)]
    return [*filter(None, batches), *([case] for case in cases if case.alone)]


def merge_steps(batch: Sequence[Case]) -> list[Step]:
    """Return the steps that apply a batch's cases together. The last one reverts all of them."""
    if len(batch) == 1:
        return list(batch[0].steps)
    rounds = [[] for _ in range(max(len(case.steps) for case in batch))]
    for case in batch:
        for steps, step in zip(rounds, case.steps[:-1]):
            steps.append(step)
        rounds[-1].append(case.steps[-1])
    return [
        Step(
            effect=steps[0].effect,
            edits={key: value for step in steps for key, value in step.edits.items()},
            shows=[text for step in steps for text in step.shows],
        )
        for steps in rounds
    ]


LIVE, RESTART, REFUSED = Effect.LIVE, Effect.RESTART, Effect.FIXED
SHOP = {"name": "shop", "password": "throw-away-1-of-the-shop"}
BILLING = {"name": "billing", "password": "throw-away-1-of-the-billing"}
REDIS_BILLING = BILLING | {"rules": "~load:* +@read +@write +@connection -@dangerous -@scripting +cluster|slots"}
CITUS_BILLING = BILLING | {"access": "read_write"}
AUDIT = {"name": "audit", "password": "throw-away-1-of-the-audit"}
FULL = {"maxmemory": "64mb", "maxmemory-policy": "noeviction", "appendonly": True}
COUNTRY = {"key": "country:{code}", "type": "string", "ttl": 1800}
SOURCE = "systemd-run --collect --unit source redis-server --port 7000 --dir /tmp --requirepass throw-away-of-the-source"
COPY = {
    "ansible_host": "NET.15",
    "redis_deployment": "copy",
    "redis_password": "throw-away-of-the-copy",
    "redis_config": {"maxmemory": "32mb"},
    "redis_external_primary": {"host": "NET.21", "port": 7000, "password": "throw-away-of-the-source"},
}
WORKER = {"ansible_host": "NET.15", "citus_group": 2}

CASES = [
    change(STANDALONE, "redis_config", {"hz": 20}, {"hz": 30}, shows="redis: hz {0[hz]}", effect=LIVE),
    change(SENTINEL, "redis_password", "throw-away-2-of-the-administrator", shows="requirepass {}", alone=True),
    change(SENTINEL, "redis_mode", DELETE, effect=REFUSED),
    change(CITUS, "citus_user", "store"),
    change(CITUS, "citus_pgbouncer", True, shows="listener NET.11:6432", alone=True),
    Case(
        "redis_promote",
        STANDALONE,
        [
            Step(LIVE, {"redis/copy1": COPY}, ["replicaof NET.21 7000"], prepare=f"systemctl stop source; {SOURCE}"),
            Step(LIVE, operation="redis_promote", arguments={"cistern_target": "copy"}),
            Step(
                LIVE,
                operation="redis_remove",
                arguments={"cistern_target": "copy", "cistern_confirm": "copy", "redis_remove_data": True},
                prepare="systemctl stop source",
            ),
            Step(LIVE, {"redis/copy1": REVERT}),
        ],
    ),
    Case(
        "citus_node_state",
        CITUS,
        [
            Step(LIVE, {"citus_worker/node5": WORKER}, ["group 2"]),
            Step(LIVE, {"citus_worker/node5": WORKER | {"citus_node_state": "absent"}}),
            Step(LIVE, {"citus_worker/node5": REVERT}),
        ],
    ),
]
