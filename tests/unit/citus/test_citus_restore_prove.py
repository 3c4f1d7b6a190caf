"""When a restored cluster is whole: its nodes reach each other, nothing is left open there, and each table answers."""

import itertools
import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import client
from ansible_collections.cistern.core.plugins.module_utils.citus.restore import apply
from messages import Message

NODE = {"version": "15", "cluster": "citus", "data_dir": "/srv/citus", "port": 5432, "database": "chat"}


@pytest.fixture
def cluster(monkeypatch, tmp_path):
    """Return a cluster that is whole, and what proves it; what a test puts into its lists comes up once for each."""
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

    for where, name, stand_in in (
        (client, "connect", lambda _where: types.SimpleNamespace(close=lambda: None)),
        (client, "rows", rows),
        (client, "run", run),
        (apply.citus_health, "refused", lambda *_words: found.refused.pop() if found.refused else []),
        (apply.time, "sleep", lambda _seconds: None),
        (apply.time, "monotonic", lambda: next(clock)),
    ):
        monkeypatch.setattr(where, name, stand_in)
    found.prove = apply.Restore(NODE, types.SimpleNamespace(state=str(tmp_path)), {"point": "noon"}, {}).prove
    return found


def test_a_cluster_is_whole_when_each_table_answers(cluster):
    assert cluster.prove() == []
    assert cluster.ran[0].endswith("recover_prepared_transactions()")
    assert cluster.ran[1:] == ["SELECT 1 FROM messages LIMIT 1", 'SELECT 1 FROM "order" LIMIT 1']


WHYS = [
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


@pytest.mark.parametrize(("what", "found", "why"), WHYS)
def test_what_is_only_late_is_waited_for(cluster, what, found, why):
    getattr(cluster, what).extend([found] * 5)
    assert cluster.prove() == []
    getattr(cluster, what).extend([found] * 999)
    assert cluster.prove() == [why]
