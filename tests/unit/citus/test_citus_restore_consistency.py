"""Two nodes never serve different points in time, regardless of interruptions and failures."""

import shutil
from dataclasses import replace

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.restore import apply, journal
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.node import Restore
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.points import (
    BaseBackup,
    RestorePoint,
    WalPosition,
)
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.plugin_utils.citus import restore
from fake_citus_node import Killed, Node, Steps
from fake_session import Clock
from pgbackrest_fakes import NOON
from sampling import each_stride

HOSTS = ("db1", "db2")
POSITIONS = {str(group): WalPosition(host, 1, "0/9000000") for group, host in enumerate(HOSTS)}
POINTS = [RestorePoint("evening", NOON + 21600, "db1", POSITIONS), RestorePoint("noon", NOON, "db1", POSITIONS)]
BACKUP = BaseBackup("20261128-110000F", "full", NOON - 3600, 1, "0/2000000", 9)
REPOSITORY = restore.Repository(POINTS, dict.fromkeys(HOSTS, [BACKUP]))
TARGETS = [
    restore.Target(host=host, address=host, port=5432, is_coordinator=host == "db1", stanza=host) for host in HOSTS
]


class Cluster:
    """Fake nodes, and a simulation of the restore playbook."""

    def __init__(self, directory, monkeypatch):
        shutil.rmtree(directory, ignore_errors=True)
        self.steps, self._monkeypatch, self.lacks = Steps(), monkeypatch, []
        monkeypatch.setattr(Restore, "_try_to_verify", lambda _restore: self.lacks)
        Clock(monkeypatch)
        self.nodes = {host: Node(directory / host, self.steps) for host in HOSTS}

    def play(self, to):
        """Run all phases and return the problems."""
        journals = {host: journal.read_journal(node.state) for host, node in self.nodes.items()}
        disks = {
            host: replace(apply.inspect_disk(node.spec.node, journals[host]), free=1 << 40)
            for host, node in self.nodes.items()
        }
        request = restore.Request(to, TARGETS, database="chat", confirmed=["chat"])
        plan = restore.plan_cluster_restore(request, REPOSITORY, journals, disks)
        role = next(filter(None, [node.role() for node in self.nodes.values()]), "")
        if to == "latest" and plan.errors:
            assert [error.code for error in plan.errors] == ["RESTORE_IN_PROGRESS"] and self.moments()
            return self.play("noon")
        assert plan.errors == []
        problems, ended = [], []
        for phase in ("fetch", "close", "replace", "verify", "finish"):
            so_far = list(problems)
            hosts = ["db1"] if phase == "verify" else HOSTS
            for host in hosts if phase == "finish" or not so_far else ():
                node = self.nodes[host]
                node.act(self._monkeypatch)
                spec = replace(node.spec, phase=phase, plan=replace(plan.nodes[host], role=role), problems=so_far)
                try:
                    problems += [f"{host}: {problem}" for problem in apply.run_phase(spec, node, False).problems]
                except apply.FAILURES as error:
                    ended.append(f"{host}: {error}")
        return problems + ended

    def kill(self, steps, to):
        """Run a restore that is killed after `steps` steps. Return False if it finished first."""
        self.steps.left = steps
        try:
            self.play(to)
        except Killed:
            return True
        finally:
            self.steps.left = -1
        return False

    def moments(self):
        """Return the points in time served by the nodes that admit clients."""
        return {node.has()[0] for node in self.nodes.values() if node.serves()}

    def is_consistent(self):
        return all(node.serves() for node in self.nodes.values()) and len(self.moments()) == 1


@pytest.fixture
def make_cluster(tmp_path, monkeypatch):
    return lambda: Cluster(tmp_path / "cluster", monkeypatch)


def test_restore_brings_all_nodes_to_the_same_restore_point(make_cluster):
    cluster = make_cluster()
    assert cluster.play("noon") == [] and cluster.is_consistent() and cluster.moments() == {"noon"}
    assert cluster.play("previous") == [] and cluster.is_consistent() and cluster.moments() == {"now"}


@pytest.mark.parametrize(("fails", "error"), [("fetch", Refused("no room")), ("start", RuntimeError("it ended"))])
def test_restore_failure_on_one_node_keeps_nodes_consistent(make_cluster, fails, error):
    cluster = make_cluster()
    cluster.nodes["db2"].fails = {fails: error}
    found = cluster.play("noon")
    assert found[0] == f"db2: [RESTORE_FAILED] {error}"
    cluster.nodes["db2"].fails = {}
    if fails == "start":  # Its previous data could not be started either.
        cluster.play("noon")
    assert cluster.is_consistent() and cluster.moments() == {"now" if fails == "fetch" else "noon"}


@each_stride
def test_rerun_of_an_interrupted_restore_makes_nodes_consistent(make_cluster, stride):
    steps = 1
    while (cluster := make_cluster()).kill(steps, "noon"):
        assert len(cluster.moments()) < 2, steps
        assert cluster.play("latest") == [] and cluster.is_consistent(), steps
        steps += stride
    assert steps > 25


@pytest.mark.parametrize("what", ["start", "verify"])
@each_stride
def test_failure_during_a_resumed_restore_keeps_nodes_consistent(make_cluster, what, stride):
    steps = 1
    while (cluster := make_cluster()).kill(steps, "noon"):
        cluster.nodes["db2"].fails = {"start": RuntimeError("it ended")} if what == "start" else {}
        cluster.lacks = [Finding("RESTORE_NODES_DISCONNECTED", "db2")] if what == "verify" else []
        cluster.play("latest")
        assert len(cluster.moments()) < 2, steps
        cluster.nodes["db2"].fails, cluster.lacks = {}, []
        assert cluster.play("latest") == [] and cluster.is_consistent(), steps
        steps += stride
    assert steps > 25
