"""Sequences of restores, failures, interruptions, deleted directories, failovers and undos on fake nodes.

The rule: after a run that succeeds, all nodes are at the same point, and after an undo it is the point before the last
restore.
"""

import contextlib
import itertools
import shutil
import tempfile
import time
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.restore import apply, journal
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.node import Restore
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.points import (
    BaseBackup,
    RestorePoint,
    WalPosition,
)
from ansible_collections.cistern.core.plugins.module_utils.host import fs
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.plugin_utils.citus import restore
from fake_citus_node import Killed, Node, Steps
from fake_session import Clock
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
from pgbackrest_fakes import NOON

POSITIONS = {str(group): WalPosition(f"group{group}", 1, "0/9000000") for group in (0, 1)}
BACKUPS = {each.stanza: [BaseBackup("F", "full", NOON - 3600, 1, "0/2000000", 9)] for each in POSITIONS.values()}
PHASES = ("fetch", "close", "replace", "verify", "finish")


class Cluster:
    """Two groups of fake nodes, and the order of the restore playbook. The first member of a group is its primary."""

    def __init__(self, directory, has_standbys):
        self.steps, self.numbers = Steps(), itertools.count()
        self.groups = [[f"{name}{member}" for member in range(1, 2 + has_standbys)] for name in "cw"]
        self.nodes = {host: Node(directory / host, self.steps) for group in self.groups for host in group}
        self.points, self.verification_problems = [], []
        # The data before the restore that is under way, and before the last one that finished on any node.
        self.replaced, self.previous = None, None
        # The data to which the undo that is under way must return.
        self.undone = None
        for name in ("noon", "evening"):
            self.add_point(name)

    @property
    def primaries(self):
        return [group[0] for group in self.groups]

    def read_journals(self):
        return {host: journal.read_journal(node.state) for host, node in self.nodes.items()}

    def read_moments(self):
        paths = [self.nodes[host].data / "moment" for host in self.primaries]
        return [path.read_text("utf-8") if path.exists() else None for path in paths]

    def is_serving(self):
        return all(self.nodes[host].serves() for host in self.primaries)

    def add_point(self, name=""):
        name, at = (name, NOON + len(self.points)) if name else (f"point{next(self.numbers)}", time.time())
        self.points.insert(0, RestorePoint(name, at, "group0", POSITIONS))

    def write(self):
        """Commit one transaction on all groups."""
        if self.is_serving():
            number = next(self.numbers)
            for host, moment in zip(self.primaries, self.read_moments()):
                (self.nodes[host].data / "moment").write_text(f"{moment}+{number}", "utf-8")

    def fail_over(self, *groups):
        for group in groups if self.is_serving() else ():
            members = self.groups[group]
            if len(members) > 1:
                shutil.copytree(self.nodes[members[0]].data, self.nodes[members[1]].data, dirs_exist_ok=True)
                members.reverse()

    def delete(self, group, pattern):
        """Delete the newest match next to the data directory of a primary."""
        for path in sorted(self.nodes[self.primaries[group]].data.parent.glob(pattern))[-1:]:
            shutil.rmtree(path)

    def lose_journal(self, group):
        if self.is_serving():
            (self.nodes[self.primaries[group]].state / journal.NAME).unlink(missing_ok=True)

    def plan(self, to, confirmed=()):
        journals = self.read_journals()
        disks = {
            host: replace(apply.inspect_disk(node.spec.node, journals[host]), free=1 << 40)
            for host, node in self.nodes.items()
        }
        targets = [
            restore.Target(host, host, 5432, not group, f"group{group}", standbys=standbys)
            for group, (host, *standbys) in enumerate(self.groups)
        ]
        request = restore.Request(to, targets, database="chat", confirmed=[*confirmed], at=next(self.numbers) + 1)
        return restore.plan_cluster_restore(request, restore.Repository(self.points, BACKUPS), journals, disks)

    def run_phase(self, host, phase, plan, problems=()):
        node = self.nodes[host]
        with pytest.MonkeyPatch.context() as patch:
            node.act(patch)
            patch.setattr(Restore, "_try_to_verify", lambda _restore: self.verification_problems)
            Clock(patch)
            spec = replace(node.spec, phase=phase, plan=replace(plan, role="chat_app_b"), problems=[*problems])
            return apply.run_phase(spec, node, False).problems

    def run(self, to, fault=None, kill_at=-1, confirmed=("chat",), reaches_end=True, is_reversible=True):
        """Run the playbook, check the rule, and return the codes of its errors. `fault` is (group, operation)."""
        plan = self.plan(to, confirmed)
        if plan.errors:
            return [error.code for error in plan.errors]
        plans = {host: replace(each, is_reversible=is_reversible) for host, each in plan.nodes.items()}
        shared = plans[self.primaries[0]]
        if not shared.is_resumed:
            self.replaced, self.undone = self.read_moments()[0], self.previous
        if fault and fault[1] == "verify":
            self.verification_problems = [Finding("RESTORE_NODES_DISCONNECTED", "a node is down")]
        elif fault:
            self.nodes[self.primaries[fault[0]]].fails = {fault[1]: Refused("injected")}
        self.steps.left = kill_at
        try:
            codes = self._run_phases(plans, reaches_end)
        except Killed:
            codes = ["killed"]
        self.steps.left, self.verification_problems = -1, []
        for node in self.nodes.values():
            node.fails = {}
        if any((each.state, each.id) == ("done", shared.id) for each in self.read_journals().values()):
            self.previous = self.replaced
        if not codes:
            expected = self.undone if shared.point == restore.FORMER else shared.point
            assert self.is_serving() and self.read_moments() == [expected] * 2
        if self.is_serving():
            assert len(set(self.read_moments())) == 1
        return codes

    def _run_phases(self, plans, reaches_end):
        codes = []
        for phase in PHASES:
            earlier = list(codes)
            if phase == "finish" and not codes:
                self._set_standbys_aside()
            for host in self.primaries if phase == "finish" or not earlier else ():
                try:
                    codes += [problem.code for problem in self.run_phase(host, phase, plans[host], earlier)]
                except apply.FAILURES as error:
                    codes.append(apply.describe_failure(error).code)
        for host in self.primaries if reaches_end and not codes else ():
            self.run_phase(host, "end", plans[host])
        return codes

    def _set_standbys_aside(self):
        for node in (self.nodes[host] for group in self.groups for host in group[1:]):
            kept = Path(f"{node.data}.before-{node.stamp()}")
            kept.mkdir()
            (kept / "standby.signal").touch()


@contextlib.contextmanager
def create_cluster(has_standbys=False):
    with tempfile.TemporaryDirectory() as directory, pytest.MonkeyPatch.context() as patch:
        patch.setattr(apply, "is_mount_point", lambda _path: False)
        patch.setattr(fs, "measure_tree", lambda _path: 0)
        yield Cluster(Path(directory), has_standbys)


@pytest.fixture
def cluster():
    with create_cluster() as created:
        yield created


GROUP = st.integers(0, 1)
TARGET = st.sampled_from(["noon", "previous", "latest", "evening"])
FAULT = st.tuples(GROUP, st.sampled_from(["fetch", "start", "verify"]))
KILL_AT = st.integers(1, 45)
EVENT = st.one_of(
    st.tuples(st.just("run"), TARGET),
    st.tuples(st.just("run"), TARGET, FAULT),
    st.tuples(st.just("run"), TARGET, st.none() | FAULT, KILL_AT),
    st.tuples(st.just("delete"), GROUP, st.sampled_from(["*.before-*", "*.restore"])),
    st.sampled_from([("fail_over", 0), ("fail_over", 1), ("fail_over", 0, 1), ("add_point",), ("lose_journal", 1)]),
)


@pytest.mark.parametrize("examples", [8, pytest.param(300, marks=pytest.mark.exhaustive)])
def test_successful_run_leaves_all_nodes_at_the_same_point(examples):
    @settings(max_examples=examples, deadline=None, derandomize=True, database=None, suppress_health_check=HealthCheck)
    @given(st.booleans(), st.lists(EVENT, min_size=3, max_size=8))
    def check(has_standbys, events):
        with create_cluster(has_standbys) as cluster:
            for name, *arguments in [("run", "noon"), *events, ("run", "previous"), ("run", "latest")]:
                getattr(cluster, name)(*arguments)
                cluster.write()

    check()


def test_undo_is_refused_if_one_node_has_only_the_data_from_before_an_older_restore(cluster):
    assert cluster.run("noon") == cluster.run("evening") == []
    cluster.delete(1, "*.before-*")
    assert cluster.run("noon", fault=(1, "fetch"))
    journals = cluster.read_journals()
    assert cluster.run("previous") == ["RESTORE_PREVIOUS_DATA_MISSING"]
    assert cluster.read_journals() == journals and cluster.read_moments() == ["evening"] * 2


@pytest.mark.parametrize("failure", [{"fault": (1, "fetch")}, {"fault": (0, "verify")}, {"kill_at": 5}], ids=str)
@pytest.mark.parametrize("is_reversible", [True, False])
def test_failed_restore_keeps_the_record_of_the_last_finished_one(cluster, failure, is_reversible):
    assert cluster.run("noon", is_reversible=is_reversible) == []
    assert cluster.run("evening", **failure)
    assert cluster.run("noon", confirmed=()) == ["RESTORE_REPEATED"]
    assert cluster.run("previous") == ([] if is_reversible else ["RESTORE_PREVIOUS_DATA_MISSING"] * 2)


def test_undo_is_refused_if_the_nodes_recorded_different_restores(cluster):
    cluster.run("noon")
    older = cluster.read_journals()["w1"]
    cluster.run("evening")
    journal.write_journal(cluster.nodes["w1"].state, older)
    assert cluster.run("previous") == ["RESTORE_PREVIOUS_MISMATCH"]


def test_undo_is_refused_after_a_worker_was_removed(cluster):
    cluster.run("noon")
    cluster.groups.pop()
    assert cluster.run("previous") == ["RESTORE_PREVIOUS_MISMATCH"]


@pytest.mark.parametrize("reaches_end", [True, False])
def test_new_point_does_not_let_latest_repeat_an_interrupted_run(cluster, reaches_end):
    assert cluster.run("latest", reaches_end=reaches_end) == []
    cluster.add_point()
    assert cluster.run("latest", confirmed=()) == ([] if reaches_end else ["RESTORE_REPEATED"])
    assert cluster.run("previous") == [] and cluster.read_moments() == ["evening" if reaches_end else "now"] * 2


@pytest.mark.parametrize(("to", "pattern"), [("evening", "*.restore"), ("previous", "*.before-*")])
def test_deleted_directory_is_not_mistaken_for_one_that_is_already_in_place(cluster, to, pattern):
    cluster.run("noon")
    plans = cluster.plan(to).nodes
    for phase, host in itertools.product(("fetch", "close"), plans):
        cluster.run_phase(host, phase, plans[host])
    cluster.delete(1, pattern)
    assert cluster.run(to) == ["RESTORE_DIRECTORY_MISSING"]
    assert cluster.is_serving() and cluster.read_moments() == ["noon"] * 2


def test_node_that_cannot_roll_back_admits_no_clients_until_the_restore_is_finished(cluster):
    plans = cluster.plan("noon").nodes
    for phase, host in itertools.product(("fetch", "close", "replace"), plans):
        cluster.run_phase(host, phase, plans[host])
    cluster.delete(1, "*.before-*")
    assert "RESTORE_ROLLBACK_REFUSED" in cluster.run("noon", fault=(0, "verify"))
    assert not cluster.nodes["w1"].serves() and cluster.run("noon") == []


@pytest.mark.parametrize("groups", [(1,), (0, 1)])
def test_undo_after_failovers_needs_the_primaries_of_the_last_restore(groups):
    with create_cluster(has_standbys=True) as cluster:
        for to in ("noon", "evening"):
            assert cluster.run(to) == []
            cluster.fail_over(*groups)
        assert cluster.run("evening", confirmed=()) == ["RESTORE_REPEATED"]
        assert cluster.run("previous") == ["RESTORE_PREVIOUS_ON_STANDBY"] * len(groups)
        cluster.fail_over(*groups)
        assert cluster.run("previous") == [] and cluster.read_moments() == ["noon"] * 2
