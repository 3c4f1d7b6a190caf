"""One node is backed up at a time: how long a node waits for the others, and what it does where nobody answers."""

import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.citus import nodes
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed
from backup_jobs import Job
from messages import Message, raises
from stanzas import Repository


@pytest.fixture
def coordinator(monkeypatch):
    """Return the coordinator: `answers` are those to the question for the lock, `reached` who was connected to."""
    found = types.SimpleNamespace(answers=[True], reached=[], waited=[], closed=0)

    def connect(_local, *where):
        found.reached.append(where)
        if not found.answers:
            raise nodes.client.Error("no route to host")
        return types.SimpleNamespace(close=lambda: setattr(found, "closed", found.closed + 1))

    monkeypatch.setattr(nodes, "connect", connect)
    monkeypatch.setattr(nodes.client, "value", lambda *_words: found.answers.pop(0))
    monkeypatch.setattr(nodes.time, "sleep", found.waited.append)
    return found


def test_a_worker_waits_for_its_turn_at_the_coordinator(tmp_path, coordinator):
    coordinator.answers = [False, False, True]
    with nodes.alone(Job(tmp_path, Repository("db2"), coordinates=False)) as note:
        # as long as the connection is there nobody else gets the lock
        assert (note, len(coordinator.waited), coordinator.closed) == ("", 2, 0)
    assert coordinator.reached == [("10.0.0.1", 5432, "chat")] and coordinator.closed == 1


def test_the_coordinator_asks_itself(tmp_path, coordinator):
    with nodes.alone(Job(tmp_path, Repository("db1"))) as note:
        assert note == "" and coordinator.reached == []


def test_a_node_is_backed_up_where_the_coordinator_is_gone(tmp_path, coordinator):
    coordinator.answers = []
    with nodes.alone(Job(tmp_path, Repository("db2"), coordinates=False)) as note:
        assert note == Message("BACKUP_COORDINATOR_UNREACHABLE", "no route to host")


def test_a_backup_that_fails_is_not_taken_for_a_coordinator_that_is_gone(tmp_path, coordinator):
    with pytest.raises(nodes.client.Error, match="in the backup"), nodes.alone(Job(tmp_path, Repository("db1"))):
        raise nodes.client.Error("in the backup")


def test_a_node_does_not_wait_for_ever(tmp_path, coordinator, monkeypatch):
    monkeypatch.setattr(nodes, "ALONE_SECONDS", -1)
    coordinator.answers = [False]
    with raises(BackupFailed, "BACKUP_CLUSTER_LOCK_TIMEOUT"):
        nodes.alone(Job(tmp_path, Repository("db1"))).__enter__()


def test_all_nodes_answer_or_the_one_is_named_that_does_not(monkeypatch):
    row = {"nodename": "10.0.0.2", "nodeport": 5432, "groupid": 1, "success": True, "result": '{"a": 1}'}
    rows = [row]
    monkeypatch.setattr(nodes.client, "rows", lambda *_words: rows)
    assert nodes.on_all(None, "SELECT") == {("10.0.0.2", 5432): (1, {"a": 1})}
    rows[0] = {**row, "success": False, "result": "connection\nrefused"}
    with raises(BackupFailed, "BACKUP_NODE_UNREACHABLE", "10.0.0.2 5432", "connection refused"):
        nodes.on_all(None, "SELECT")
