"""Set, change and delete the variables of running deployments. table.py has the steps, and checks.py the checks."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Sequence

import citus_packages
import pytest
from checks import Broken, Session
from recovery import PROCEDURES
from stack import REVERT, Stack, open_project
from table import CASES, STACKS, Case, build_batches, merge_steps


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
        yield self.session
        self.has_failed = False

    def run(self, batch: Sequence[Case]) -> None:
        with self.use_session() as session:
            for step in merge_steps(batch):
                session.take_step(step)

    def _recover(self) -> None:
        self.stack.edit(dict.fromkeys(self.stack.edits, REVERT))
        if self.stack.run().code == 0:
            self.session = Session.begin(self.stack)
            return
        if self.keeps_hosts:
            pytest.exit("The stack's own inventory no longer applies to the hosts.", returncode=1)
        self.stack.remove_machines()
        self.session = Session.provision(self.stack)

    def find_culprits(self, batch: Sequence[Case]) -> list[str]:
        """Return the names of the cases in a failed batch that also fail alone."""
        if len(batch) == 1:
            return [batch[0].name]
        culprits = []
        for half in (batch[: len(batch) // 2], batch[len(batch) // 2 :]):
            try:
                self.run(half)
            except Broken:
                culprits += self.find_culprits(half)
        return culprits


@pytest.fixture(scope="session")
def project(pytestconfig):
    with open_project(pytestconfig.getoption("collection")) as opened:
        yield opened


@pytest.fixture(scope="module")
def lab(request, project, pytestconfig):
    if request.param == "citus" and not citus_packages.get_source().is_real:
        pytest.skip("the mock Citus keeps all rows on the coordinator")
    stack = Stack(request.param, project)
    if not pytestconfig.getoption("keep"):
        stack.remove_machines()
        request.addfinalizer(stack.remove_machines)
    return Lab(stack, pytestconfig.getoption("keep"))


def list_rows():
    """Yield each stack's batches and then its recovery procedures, so that all of them use the same hosts."""
    for stack in STACKS:
        for batch in build_batches([case for case in CASES if case.stack == stack]):
            name = batch[0].name if batch[0].alone else f"{batch[0].steps[0].effect.value}-batch"
            yield pytest.param(stack, batch, id=f"{stack}:{name}")
        for procedure in PROCEDURES[stack]:
            yield pytest.param(stack, procedure, id=f"{stack}:{procedure.__name__}")


@pytest.mark.parametrize(("lab", "batch"), list(list_rows()), indirect=["lab"], scope="module")
def test_change_has_the_promised_effect(lab, batch, pytestconfig):
    if callable(batch):
        with lab.use_session() as session:
            batch(session)
        return
    try:
        lab.run(batch)
    except Broken as error:
        print(error, flush=True)
        if len(batch) > 1 and not pytestconfig.getoption("keep"):
            error.add_note(f"These cases also fail alone: {lab.find_culprits(batch) or 'none'}")
        raise
