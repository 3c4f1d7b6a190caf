"""Recovery procedures from the documentation, followed by the checks of every step. Each leaves the stack usable."""

from __future__ import annotations

import contextlib
import functools
import json
import math
import re
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

import faults
import psycopg
import users
from batches import build_batches, merge_steps
from checks import Session, list_restarted, raise_if_any, settle
from promises import ROOT
from stack import REVERT, Run, Stack
from table import CITUS, RESTART, STACKS, WORKERS, Case, Step

# These rows run as part of a restore, which needs a scale-out too.
SCALE_OUT = build_batches(CITUS)["scale-out"]


def query(stack: Stack, statement: str) -> int:
    """Run a statement as the application, and return its number of rows."""
    login = users.list_logins(stack)[0]
    with users.connect(stack, login) as user, psycopg.connect(**user.load.connection_options) as connection:
        return connection.execute(statement).rowcount


def build_restore(to: str) -> Step:
    return Step(RESTART, operation="citus_restore", arguments={"cistern_target": "orders", "citus_restore_to": to})


def try_restore(stack: Stack, to: str) -> Run:
    return stack.run("citus_restore", "-e", json.dumps(build_restore(to).arguments))


@contextlib.contextmanager
def discard_writes(session: Session, since: float) -> Iterator[None]:
    """Let the block lose the writes after the monotonic time `since`."""
    session.excused.append((since, math.inf))
    yield
    session.excused[-1] = (since, time.monotonic())


def scale_out_and_in(session: Session, restore_to: str) -> None:
    """In between, a restore must refuse an inventory that omits the running workers."""
    stack = session.stack
    session.saves_runs = False  # No batch follows.
    stack.run_lab_script("tests/support/citus_archive.py")  # The repository does not survive the planned outage.
    addition, *removal = merge_steps(SCALE_OUT)
    session.take_step(addition)
    stack.edit(dict.fromkeys(WORKERS, REVERT))
    refused = try_restore(stack, restore_to)
    stack.edit(WORKERS)
    assert "[CITUS_PATRONI_SCOPE_IN_USE]" in refused.failure, refused.failure
    assert not list_restarted(session.latest, stack.take_snapshot())
    for step in removal:
        session.take_step(step)


def restore_to_before_a_scale_out_and_undo(session: Session) -> None:
    stack = session.stack
    with session.write_as_both_users():
        query(stack, "INSERT INTO messages VALUES (1, 'deleted by mistake', -1, -1)")
        before_point = time.monotonic()
        stack.require_run("citus_backup")
        requested = time.strftime("%F %T", time.gmtime())
        query(stack, "DELETE FROM messages WHERE message_id = -1")
    scale_out_and_in(session, requested)
    with discard_writes(session, before_point):
        both = session.take_step(build_restore(requested))
    assert query(stack, "SELECT FROM messages WHERE message_id = -1") == 1
    # The undo brings back every write until the servers stopped.
    session.excused.pop()
    with discard_writes(session, min(user.list_failures()[0][0] for user in both)):
        session.take_step(build_restore("previous"))
    assert "[RESTORE_REPEATED]" in try_restore(stack, "previous").failure
    assert query(stack, "SELECT FROM messages WHERE message_id = -1") == 0


def roll_back_a_restore(session: Session) -> None:
    """The worker's backup has a setting with which its server cannot start."""
    stack = session.stack
    roles = stack.take_snapshot().roles
    [worker] = [stack.machines[number] for number in (13, 14) if roles[f"m{number} postgresql"] == "primary"]
    psql = f"cd /; runuser -u postgres -- psql --port {stack.get('citus_port')} --command"
    worker.run(f"{psql} 'ALTER SYSTEM SET shared_preload_libraries = missing'")
    stack.require_run("citus_backup")
    worker.run(f"{psql} 'ALTER SYSTEM RESET shared_preload_libraries'")
    with session.write_as_both_users() as both:
        before = stack.take_snapshot()
        done = try_restore(stack, "latest")
        assert "[RESTORE_ROLLED_BACK]" in done.failure, done.failure
        after = stack.take_snapshot()
        assert list_restarted(before, after)
        raise_if_any(session.check_health(both, after))


def stop_and_start_everything(session: Session) -> None:
    stack = session.stack
    with session.write_as_both_users():
        before = stack.take_snapshot()
    page = (ROOT / "docs/infrastructure/planned-outage.md").read_text(encoding="utf-8")
    commands = re.findall(r'^ansible .* -a "(.*)"$', page, re.MULTILINE)
    assert commands
    machines = stack.list_used_machines()
    with ThreadPoolExecutor(len(machines)) as pool:
        for command in commands:
            list(pool.map(faults.run_on_host, machines, [command] * len(machines)))
        running = {name for each in machines for name in each.run("ps -e -o comm=").split()}
        assert not running & {"redis-server", "redis-sentinel", "postgres", "etcd"}
        for action in (faults.power_off, faults.power_on):
            list(pool.map(action, machines))

    def find_missing_roles() -> list[str]:
        roles = stack.take_snapshot().roles
        return [] if sorted(roles.values()) == sorted(before.roles.values()) else [f"outage: the roles are {roles}"]

    raise_if_any(settle(find_missing_roles))
    with session.write_as_both_users() as both:
        raise_if_any(session.check_health(both, stack.take_snapshot()))


# By stack.
PROCEDURES = {stack: [stop_and_start_everything] for stack in STACKS}
PROCEDURES[CITUS] += [restore_to_before_a_scale_out_and_undo, roll_back_a_restore]


def build_schedule(stack: str) -> dict[str, list[Case] | Callable[[Session], None]]:
    """Return a stack's batches and then its recovery procedures, by name."""
    batches = {name: batch for name, batch in build_batches(stack).items() if batch != SCALE_OUT}
    # pytest would reorder the tests of stacks that share one parameter object.
    return batches | {procedure.__name__: functools.partial(procedure) for procedure in PROCEDURES[stack]}
