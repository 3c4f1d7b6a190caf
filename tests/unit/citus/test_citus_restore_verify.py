"""Verifying a restored cluster: node connections, prepared transactions and a query on each table."""

import itertools
import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import client
from ansible_collections.cistern.core.plugins.module_utils.citus.restore import apply
from messages import Message

NODE = {"version": "15", "cluster": "citus", "data_dir": "/srv/citus", "port": 5432, "database": "chat"}


@pytest.fixture
def cluster(monkeypatch, tmp_path):
    """Return a healthy fake cluster with verify_restored_cluster(). Each item added to its lists causes one failure."""
    found = types.SimpleNamespace(refused=[], prepared=[], errors=[], ran=[])
    clock = itertools.count()

    def rows(_connection, query):
        if "pg_dist_partition" in query:
            return [{"name": "messages"}, {"name": '"order"'}]
        return found.prepared.pop() if found.prepared else []

    def run(_connection, statement):
        found.ran.append(statement)
        if "LIMIT 1" in statement and found.errors:
            raise client.Error(found.errors.pop())

    monkeypatch.setattr(client, "connect_to_local_server", lambda _where: types.SimpleNamespace(close=lambda: None))
    monkeypatch.setattr(client, "fetch_rows", rows)
    monkeypatch.setattr(client, "execute_statement", run)
    monkeypatch.setattr(
        apply.citus_health, "find_failed_connections", lambda *_words: found.refused.pop() if found.refused else []
    )
    monkeypatch.setattr(apply.time, "sleep", lambda _seconds: None)
    monkeypatch.setattr(apply.time, "monotonic", lambda: next(clock))
    found.verify_restored_cluster = apply.Restore(
        NODE, types.SimpleNamespace(state=str(tmp_path)), {"point": "noon"}, {}
    ).verify_restored_cluster
    return found


def test_restore_verification_queries_every_table(cluster):
    assert cluster.verify_restored_cluster() == []
    assert cluster.ran[0].endswith("recover_prepared_transactions()")
    assert cluster.ran[1:] == ["SELECT 1 FROM messages LIMIT 1", 'SELECT 1 FROM "order" LIMIT 1']


PROBLEMS = [
    ("refused", ["10.0.0.2 to 10.0.0.1"], Message("RESTORE_NODES_DISCONNECTED", "10.0.0.2 to 10.0.0.1")),
    (
        "prepared",
        [{"nodename": "10.0.0.2", "result": "1"}],
        Message("RESTORE_PREPARED_TRANSACTIONS_REMAIN", "10.0.0.2", 1),
    ),
    (
        "errors",
        "relation messages_102008 does not exist",
        Message("RESTORE_QUERY_FAILED", "relation messages_102008 does not exist"),
    ),
]


@pytest.mark.parametrize(("what", "found", "why"), PROBLEMS)
def test_restore_verification_retries_and_reports_only_persistent_problems(cluster, what, found, why):
    getattr(cluster, what).extend([found] * 5)
    assert cluster.verify_restored_cluster() == []
    getattr(cluster, what).extend([found] * 999)
    assert cluster.verify_restored_cluster() == [why]
