"""Recovery procedures from the documentation, followed by the checks of every step. Each leaves the stack usable."""

from __future__ import annotations

import contextlib
import json
import math
import re
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import faults
import psycopg
import users
from checks import Session, list_restarted, raise_if_any, settle
from promises import ROOT
from stack import REVERT, Run, Stack
from table import CITUS, RESTART, STACKS, Step

# The repository keeps the stanza of a removed group, so this differs from the group in table.py.
NEW_WORKERS = {f"citus_worker/node{number}": {"ansible_host": f"NET.1{number}", "citus_group": 3} for number in (5, 6)}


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


def undo_a_delete_and_its_restore(session: Session) -> None:
    stack = session.stack
    with session.write_as_both_users():
        query(stack, "INSERT INTO messages VALUES (1, 'deleted by mistake', -1, -1)")
        before_point = time.monotonic()
        stack.require_run("citus_backup")
        requested = time.strftime("%F %T", time.gmtime())
        query(stack, "DELETE FROM messages WHERE message_id = -1")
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


def restore_to_before_a_scale_out(session: Session) -> None:
    stack = session.stack
    with discard_writes(session, time.monotonic()):
        stack.require_run("citus_backup")
        requested = time.strftime("%F %T", time.gmtime())
        for number in (15, 16):
            faults.remove_machine(stack.machines[number])
        stack.run_lab_script("lab/hosts.py", "up", "-i")
        stack.edit(NEW_WORKERS)
        stack.require_run()
        remove_workers_and_restore(session, requested)


def remove_workers_and_restore(session: Session, to: str) -> None:
    stack = session.stack
    stack.edit(dict.fromkeys(NEW_WORKERS, REVERT))
    before = stack.take_snapshot()
    refused = try_restore(stack, to)
    assert "[CITUS_PATRONI_SCOPE_IN_USE]" in refused.failure, refused.failure
    assert not list_restarted(before, stack.take_snapshot())
    stack.edit({key: host | {"citus_node_state": "absent"} for key, host in NEW_WORKERS.items()})
    stack.require_run("citus")
    stack.edit(dict.fromkeys(NEW_WORKERS, REVERT))
    stack.require_run("monitoring")
    session.take_step(build_restore(to))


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
PROCEDURES[CITUS] += [undo_a_delete_and_its_restore, roll_back_a_restore, restore_to_before_a_scale_out]
