"""Choose the order of the machines and the successor of each primary, or refuse the run. Does no I/O."""

from __future__ import annotations

import shlex
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from ..host.errors import LosesData, Refused
from ..host.findings import Finding
from ..host.quoting import format_extra_variable
from ..host.safety import refuse_unconfirmed_risks
from .spec import Boot, Group, Machine, MachineState
from .steps import Reboot, RebootStep, SwitchOver

# PROC_PID_INIT_INO in the kernel's proc_ns.h: the namespace outside all containers.
INITIAL_PID_NAMESPACE = "pid:[4026531836]"


def plan_machine(machine: Machine, groups: Iterable[Group], waiting: Collection[str]) -> list[RebootStep]:
    """Return the switchovers, and then the reboot. `waiting` has the hosts whose machines reboot later."""
    steps: list[RebootStep] = []
    afterwards = []
    for group in _index(each for each in groups if machine.will_stop(each.product)).values():
        successors = [host for host in group.candidates if host not in machine.hosts and group.has_discovery]
        if group.primary in machine.hosts and successors:
            step = SwitchOver(group=group, successor=min(successors, key=lambda host: host in waiting))
            steps.append(step)
            afterwards.append(_predict_roles(step))
        elif {*group.members} & {*machine.hosts}:
            afterwards.append(group)
    return [*steps, Reboot(groups=afterwards)]


def plan_return(machine: Machine, state: MachineState) -> list[SwitchOver]:
    """Return the switchovers that give a machine its Cluster primaries back, but never more than it had.

    After an interrupted reboot, cistern.core.redis may already have promoted other nodes on the machine.
    """
    steps = []
    for name in sorted({each.deployment for each in state.groups if each.switches_back}):
        shards = [each for each in state.groups if each.deployment == name]
        before = sum(host in state.former_primaries for each in shards for host in each.members)
        away = [each for each in shards if each.primary not in machine.hosts]
        missing = max(0, before - (len(shards) - len(away)))
        steps += [
            SwitchOver(group=each, successor=host)
            for each in away
            for host in each.candidates
            if host in state.former_primaries
        ][:missing]
    return steps


def plan_run(
    machines: Sequence[Machine],
    states: Mapping[str, MachineState],
    controller: Boot | None = None,
    confirm: Sequence[str] = (),
) -> dict[str, list[RebootStep]]:
    """Return the steps by machine name, in the order of the reboots. Raises Refused with all obstacles."""
    errors = list(_find_errors(machines, states, controller))
    pending = [each for each in machines if states[each.name].reason]
    # A replica that is down needs a repair, so it must not lead to a request for a confirmation.
    groups = _index(group for state in states.values() if not state.problems for group in state.groups)
    returns = [step for each in machines for step in plan_return(each, states[each.name])]
    groups |= _index(map(_predict_roles, returns))
    planned = {}
    unconfirmed = []
    while pending:
        waiting = {host for each in pending for host in each.hosts}
        options = [(each, plan_machine(each, groups.values(), waiting)) for each in pending]
        primaries = {group.primary for group in groups.values()}
        costs = [(*_count_switchovers(steps, waiting), bool(primaries & {*each.hosts})) for each, steps in options]
        machine, steps = options[costs.index(min(costs))]
        try:
            refuse_unconfirmed_risks(steps, machine, None, confirm)
        except LosesData as error:
            errors += error.args
            unconfirmed += [risk.target for step in steps for risk in step.find_risks(machine, None) if risk.target]
        planned[machine.name] = steps
        pending.remove(machine)
        groups |= _index(map(_predict_roles, _select_lasting(steps)))
    if unconfirmed and len(names := dict.fromkeys([*confirm, *unconfirmed])) > 1:
        remedy = f"To accept all risks, rerun with {format_extra_variable('cistern_confirm', ','.join(names))}"
        errors.append(Finding("REBOOT_UNCONFIRMED", "Several risks need a confirmation", remedy))
    if errors:
        raise Refused(*dict.fromkeys(errors))
    return planned


def _index(groups: Iterable[Group]) -> dict[tuple[str, ...], Group]:
    """Each member reports its group, and the shards of a Cluster have the same name."""
    found: dict[tuple[str, ...], Group] = {}
    for group in groups:
        key = (group.product, *group.members)
        found[key] = replace(group, unlogged=group.unlogged or found.get(key, group).unlogged)
    return found


def _predict_roles(step: SwitchOver) -> Group:
    others = [host for host in step.group.candidates if host != step.successor]
    return replace(step.group, primary=step.successor, candidates=[*others, step.group.primary], unlogged=[])


def _select_lasting(steps: Iterable[RebootStep]) -> list[SwitchOver]:
    return [step for step in steps if isinstance(step, SwitchOver) and not step.group.switches_back]


def _count_switchovers(steps: Iterable[RebootStep], waiting: Collection[str]) -> tuple[int, int]:
    """Return the number of primaries that would have to move again later, and the number that move now."""
    lasting = _select_lasting(steps)
    return sum(step.successor in waiting for step in lasting), len(lasting)


def _find_errors(
    machines: Sequence[Machine], states: Mapping[str, MachineState], controller: Boot | None
) -> Iterator[Finding]:
    names: dict[Boot, str] = {}
    for machine in machines:
        state = states[machine.name]
        yield from state.problems
        if (first := names.setdefault(state.boot, machine.name)) != machine.name:
            problem = f"{first} and {machine.name} are one machine with two addresses"
            yield Finding("REBOOT_MACHINE_AMBIGUOUS", problem, "Give both the same ansible_host and ansible_port")
        if state.reason and machine.will_stop("machine") and controller and _contains(state.boot, controller):
            problem = f"this playbook runs on {machine.name}, so the reboot would end it"
            limit = shlex.quote(",".join(f"!{host}" for host in machine.hosts))
            remedy = f"Run it from another machine, or add --limit {limit}"
            yield Finding("REBOOT_OF_CONTROLLER", problem, remedy)
    if any(state.problems for state in states.values()):
        remedy = "Run cistern.core.doctor, repair the deployments, and rerun"
        yield Finding("REBOOT_NOT_REDUNDANT", "All servers must be healthy before a machine or a server stops", remedy)


def _contains(machine: Boot, controller: Boot) -> bool:
    """Whether the controller runs on the machine, or in one of its containers."""
    namespaces = (controller.pid_namespace, INITIAL_PID_NAMESPACE)
    return machine.kernel == controller.kernel and machine.pid_namespace in namespaces
