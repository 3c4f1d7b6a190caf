"""Set, change and delete the variables of running deployments. table.py has the steps, and checks.py the checks."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator

import citus_packages
import pytest
from batches import merge_steps
from checks import Session
from parts import split_into_parts
from recovery import build_schedule
from stack import REVERT, Stack, open_project
from table import CASES, STACKS

ROWS = {f"{case.stack}:{case.name}": case for case in CASES}


class Lab:
    """The session of a stack. After a failure, it returns to the stack's own inventory, if necessary on new hosts."""

    def __init__(self, stack: Stack, keeps_hosts: bool) -> None:
        self.stack = stack
        self.keeps_hosts = keeps_hosts
        self.session = Session.provision(stack)
        self.has_failed = False

    @contextlib.contextmanager
    def use_session(self) -> Iterator[Session]:
        if self.has_failed:
            self._recover()
        self.has_failed = True
        try:
            yield self.session
        except AssertionError as error:
            print(error, flush=True)  # pytest reports it only after the last test.
            raise
        self.has_failed = False

    def _recover(self) -> None:
        self.stack.edit(dict.fromkeys(self.stack.edits, REVERT))
        if self.stack.run().code == 0:
            self.session = Session.begin(self.stack)
            return
        if self.keeps_hosts:
            pytest.exit("The stack's own inventory no longer applies to the hosts.", returncode=1)
        self.stack.remove_machines()
        self.session = Session.provision(self.stack)


@pytest.fixture(scope="session")
def project(pytestconfig):
    with open_project(pytestconfig.getoption("collection")) as opened:
        yield opened


@pytest.fixture(scope="module")
def lab(request, project, pytestconfig):
    if request.param == "citus" and not citus_packages.get_source(citus_packages.get_host_target("trixie")).is_real:
        pytest.skip("the mock Citus keeps all rows on the coordinator")
    stack = Stack(request.param, project)
    if not pytestconfig.getoption("keep"):
        stack.remove_machines()
        request.addfinalizer(stack.remove_machines)
    return Lab(stack, pytestconfig.getoption("keep"))


def list_batches(selected_part):
    for stack in STACKS:
        schedule = build_schedule(stack)
        for part, names in split_into_parts(stack, list(schedule)).items():
            if selected_part in (None, part):
                yield from (pytest.param(stack, schedule[name], id=f"{stack}:{name}") for name in names)


def select_rows(names):
    if unknown := set(names) - set(ROWS):
        pytest.fail(f"Unknown rows: {', '.join(unknown)}. Choose from: {', '.join(ROWS)}", pytrace=False)
    return [pytest.param(case.stack, [case], id=name) for name, case in ROWS.items() if name in names]


def pytest_generate_tests(metafunc):
    names = metafunc.config.getoption("row")
    batches = select_rows(names) if names else list(list_batches(metafunc.config.getoption("part")))
    if metafunc.config.getoption("ignore_edits") and not (names and all(ROWS[name].variables for name in names)):
        pytest.fail("--ignore-edits requires --row, and rows that edit variables.", pytrace=False)
    metafunc.parametrize(("lab", "batch"), batches, indirect=["lab"], scope="module")


def test_change_has_the_promised_effect(lab, batch, pytestconfig, request):
    with lab.use_session() as session:
        session.saves_runs = not pytestconfig.getoption("row") and request.node is not request.session.items[-1]
        if callable(batch):
            batch(session)
            return
        print("Rows:", *(case.name for case in batch), flush=True)
        if pytestconfig.getoption("ignore_edits"):
            session.require_failure_without_edits(batch[0].steps[0])
            return
        for step in merge_steps(batch):
            session.take_step(step)
