#!/usr/bin/env python3
"""Time the playbooks and the roles as multiples of `ansible all -m ping -b` on the same hosts.

    python bench/playbooks.py                            all stacks, conditions and playbooks
    python bench/playbooks.py sentinel small large       only this stack, under these conditions
    python bench/playbooks.py small doctor redis_restart only these playbooks

stacks.py has the inventories. A ping precedes each playbook, so that background load affects both. The results are the
medians of BENCH_REPEAT rounds (default 3). BENCH_COLLECTIONS is a collections path with another release to time.
A run of all playbooks of a stack and a condition updates that column in docs/concepts/performance.md.
"""

import os
import statistics
import subprocess
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

import provisioners
import report
import run
import stacks
from stacks import Case, Stack

CALLS = provisioners.STATE / "calls.log"
LOG = provisioners.STATE / "playbooks.log"
DELAY_SECONDS = 0.05
# {name: the heading of its column}. Only the first has check mode.
CONDITIONS = {"small": "Small", "large": "Ten times the hosts", "data": "Large data", "delay": "50 ms of delay"}
CHECK_MODE = "Check mode"
PING = "ping, in seconds"


class Sample(NamedTuple):
    seconds: float
    # SSH commands on all hosts. They include the lock's renewals and the queries of progress.
    calls: int


class Cell(NamedTuple):
    row: str
    column: str


def run_ansible(stack: Stack, condition: str, program: str, *arguments: object) -> Sample:
    """Run a command on the stack's inventory, with new SSH connections. Raises RunFailed."""
    stack.write_inventory()
    CALLS.write_text("")
    environment = {
        **provisioners.ENVIRONMENT,
        "ANSIBLE_COLLECTIONS_PATH": os.environ.get("BENCH_COLLECTIONS", str(provisioners.ROOT / "collections")),
        "ANSIBLE_SSH_EXECUTABLE": str(provisioners.BENCH / "count_ssh.sh"),
        "BENCH_CALLS": str(CALLS),
    }
    if condition == "delay":
        proxy = f"{sys.executable} -IS {provisioners.BENCH / 'delay.py'} %h %p {DELAY_SECONDS}"
        environment["ANSIBLE_SSH_EXTRA_ARGS"] = f"-o ProxyCommand='{proxy}'"
    command = [Path(sys.executable).with_name(program), "-i", stack.inventory, *arguments]
    seconds = provisioners.time_command(command, environment, LOG).seconds
    return Sample(seconds, len(CALLS.read_text().split()))


def run_case(stack: Stack, condition: str, case: Case, is_check_mode: bool = False) -> Sample:
    playbook = f"cistern.core.{case.playbook}"
    if case.playbook.startswith("role:"):
        role = case.playbook.removeprefix("role:")
        playbook = provisioners.write_role_playbook(f"role-{role}", f"cistern.core.{role}", hosts=role)
    variables = case.variables.format(**stack.find_roles()) if "{" in case.variables else case.variables
    arguments = [*(["-e", variables] if variables else []), *(["--check"] if is_check_mode else []), *case.options]
    is_rotation = case.playbook.endswith("_rotate")
    stack.rotations += is_rotation
    sample = run_ansible(stack, condition, "ansible-playbook", playbook, *arguments)
    stack.rotations -= is_rotation and is_check_mode
    return sample


def provision(stack: Stack, condition: str) -> None:
    stack.write_inventory()
    for operation in ("down", "up"):
        command = [sys.executable, run.HOSTS_PY, operation, "-i", stack.inventory]
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
    stack.prepare_hosts()
    *installation, last = stack.setup
    for case in installation:
        run_case(stack, "small", case)
    if condition == "data":
        stack.fill()
    run_case(stack, "small", last)


def format_label(case: Case) -> str:
    return f"`{case.playbook}{' --check' if case.modes[-1] else ''}`"


def measure(stack: Stack, condition: str, playbooks: set[str], repeat: int) -> Iterator[tuple[Cell, str]]:
    """Yield the cells of the stack's table with their text."""
    pings = []
    for case in (each for each in stack.cases if each.playbook in playbooks):
        for is_check_mode in case.modes if condition == "small" else case.modes[-1:]:
            rounds = []
            for _round in range(repeat):
                pings.append(run_ansible(stack, condition, "ansible", "all", "-m", "ping", "-b").seconds)
                sample = run_case(stack, condition, case, is_check_mode)
                rounds.append((sample.seconds, sample.seconds / pings[-1], sample.calls))
            seconds, ratio, calls = map(statistics.median, zip(*rounds, strict=True))
            cell = Cell(format_label(case), CONDITIONS[condition] if is_check_mode == case.modes[-1] else CHECK_MODE)
            print(f"{cell.row:<32}{cell.column:<20}{seconds:6.1f} s{ratio:6.1f} pings{calls:5.0f} calls", flush=True)
            yield cell, f"{ratio:.1f} ({calls:.0f})"
    yield Cell(PING, CONDITIONS[condition]), f"{statistics.median(pings):.1f}"


def update_page(stack: type[Stack], cells: dict[Cell, str]) -> None:
    """Replace these cells of the stack's table."""
    begin, end = f"<!-- bench/playbooks.py writes {stack.name} -->\n", f"<!-- end of {stack.name} -->"
    before, _begin, rest = report.PAGE.read_text().partition(begin)
    table, _end, after = rest.partition(end)
    heading, _rule, *rows = [[text.strip() for text in line.split("|")[1:-1]] for line in table.splitlines()]
    cells = {Cell(row[0], name): text for row in rows for name, text in zip(heading, row, strict=True)} | cells
    names = [name for name in (CHECK_MODE, *CONDITIONS.values()) if any(each.column == name for each in cells)]
    lines = [f"| Playbook | {' | '.join(names)} |", "|---|" + "---:|" * len(names)]
    for label in (PING, *map(format_label, stack.cases)):
        lines.append(f"| {label} | {' | '.join(cells.get(Cell(label, name), '') for name in names)} |")
    report.PAGE.write_text(before + begin + "\n".join([*lines, end]) + after)


def main(words: Sequence[str]) -> None:
    playbooks = {case.playbook for stack in stacks.STACKS.values() for case in stack.cases}
    repeat = int(os.environ.get("BENCH_REPEAT", "3"))
    if {*words} - {*stacks.STACKS, *CONDITIONS, *playbooks} or repeat < 1:
        known = ", ".join([*stacks.STACKS, *CONDITIONS, *sorted(playbooks)])
        sys.exit(f"bench: the arguments are {known}. BENCH_REPEAT must be above 0.")
    provisioners.compile_ansible()
    provisioners.STATE.mkdir(exist_ok=True)
    for kind in [kind for name, kind in stacks.STACKS.items() if name in words] or stacks.STACKS.values():
        own = {case.playbook for case in kind.cases}
        selected = own & {*words} if playbooks & {*words} else own
        for condition in [name for name in kind.conditions if name in words or not CONDITIONS.keys() & words]:
            if not selected:
                break
            print(f"{kind.name}, {condition}", flush=True)
            stack = kind(is_large=condition == "large")
            try:
                provision(stack, condition)
                cells = dict(measure(stack, condition, selected, repeat))
            except provisioners.RunFailed as error:
                sys.exit(f"bench: {error}")
            finally:
                subprocess.run([sys.executable, run.HOSTS_PY, "down", "-i", stack.inventory], check=True)
            if selected == own and "BENCH_COLLECTIONS" not in os.environ:
                update_page(kind, cells)


if __name__ == "__main__":
    main(sys.argv[1:])
