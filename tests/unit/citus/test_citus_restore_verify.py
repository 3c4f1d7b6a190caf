"""Verifying a restored cluster: node connections, prepared transactions and shards."""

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
    found = types.SimpleNamespace(refused=[], prepared=[], errors=[], missing=[], ran=[])
    clock = itertools.count()

    def rows(_connection, _query, _parameters):
        return found.prepared.pop() if found.prepared else []

    def run(_connection, statement):
        found.ran.append(statement)
        if found.errors:
            raise client.Error(found.errors.pop())

    monkeypatch.setattr(client, "connect_to_local_server", lambda _where: types.SimpleNamespace(close=lambda: None))
    monkeypatch.setattr(client, "fetch_rows", rows)
    monkeypatch.setattr(client, "execute_statement", run)
    monkeypatch.setattr(
        apply.citus_health, "find_failed_connections", lambda *_words: found.refused.pop() if found.refused else []
    )
    monkeypatch.setattr(apply.citus_health, "find_missing_data", lambda _: found.missing.pop() if found.missing else [])
    monkeypatch.setattr(apply.time, "sleep", lambda _seconds: None)
    monkeypatch.setattr(apply.time, "monotonic", lambda: next(clock))
    found.verify_restored_cluster = apply.Restore(
        NODE, types.SimpleNamespace(state=str(tmp_path)), {"point": "noon"}, {}
    ).verify_restored_cluster
    return found


def test_restore_verification_resolves_prepared_transactions(cluster):
    assert cluster.verify_restored_cluster() == []
    assert cluster.ran[0].endswith("recover_prepared_transactions()")


PROBLEMS = [
    ("missing", ["[CITUS_SHARDS_MISSING] w1 lacks a shard"], Message("CITUS_SHARDS_MISSING", "w1")),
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
