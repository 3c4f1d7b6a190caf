"""The workload contains what it promises, and the comparison notices each kind of loss."""

import pytest
import workload
from local_redis import start_cluster, start_replica, start_server
from raw_connection import RawConnection


@pytest.fixture(scope="module")
def server(module_network, release):
    return start_server(module_network)


@pytest.fixture
def expected(server):
    server.call("FLUSHALL")
    return workload.write(server)


def find(content, kind):
    """Return (database, key) of the first key of a kind."""
    return next(name for name in sorted(content.items) if name[1].endswith(f"}}.{kind}".encode()))


@pytest.mark.parametrize("keys", [1, 2, 40, 41, 1001])
def test_writes_the_requested_number_of_keys(server, keys):
    server.call("FLUSHALL")
    content = workload.write(server, keys)
    assert len(content) == keys == sum(each["keys"] for each in server.call("INFO", "keyspace").values())


def test_smallest_complete_size_has_each_type_in_two_encodings(server):
    server.call("FLUSHALL")
    encodings = {}
    content = workload.write(server, 40)
    with RawConnection(server) as connection:
        for (database, key), item in content.items.items():
            _, encoding = connection.call_all([("SELECT", database), ("OBJECT", "ENCODING", key)])
            encodings.setdefault(item.type, set()).add(encoding)
    assert encodings.keys() == {"string", "hash", "set", "zset", "list", "stream"}
    # Before Redis 7.2, lists have one encoding.
    assert all(len(encodings[kind]) > 1 for kind in ("string", "hash", "set", "zset"))
    assert {database for database, _key in content.items} == {0, 3, 15}


@pytest.mark.parametrize(
    ("kind", "command", "arguments", "difference"),
    [
        ("transaction", "DEL", [], "missing"),
        ("string", "APPEND", ["x"], "value"),
        ("large_zset", "ZINCRBY", [1e-9, 7], "value"),
        ("large_list", "LSET", [300, "x"], "value"),
        ("hash", "PEXPIRE", [5_000_000], "expiry"),
        ("consumed_stream", "XACK", ["mailers", "3-1"], "groups"),
        ("consumed_stream", "XCLAIM", ["mailers", "alice", 0, "2-1"], "groups"),
        ("empty_stream", "XSETID", ["9-9"], "value"),
        ("expiring_fields", "HPERSIST", ["FIELDS", 1, "1"], "field_expiry"),
    ],
)
def test_comparison_names_the_changed_key(server, expected, kind, command, arguments, difference):
    database, key = find(expected, kind)
    with RawConnection(server) as connection:
        if not connection.has_command(command):
            pytest.skip(f"the server lacks {command}")
        connection.call_all([("SELECT", database), (command, key, *arguments)])
    with pytest.raises(AssertionError, match="has 1 differences") as failure:
        workload.assert_content(server, expected)
    assert f"'{key.decode()}': {difference}" in str(failure.value)


def test_comparison_names_an_additional_key_unless_it_is_ignored(server, expected):
    server.call("SET", "extra:1", 1)
    assert workload.list_differences(workload.read(server), expected) == ["database 0, key 'extra:1': unexpected"]
    workload.assert_content(server, expected, ignore=["extra:"])


def test_replica_receives_the_same_content(network):
    primary = start_server(network)
    workload.write(primary)
    replica = start_replica(network, primary)
    expected = workload.write(primary, prefix="later")
    assert len(expected) == 2 * workload.KEYS
    workload.wait_for_content([primary, replica], expected)


def test_comparison_notices_a_library_that_one_shard_lacks(network):
    nodes = start_cluster(network, replicas=1)
    expected = workload.write(nodes)
    assert len(expected) == workload.KEYS and all(node.call("DBSIZE") for node in nodes[:3])
    workload.wait_for_content(nodes, expected)
    if not expected.libraries:
        pytest.skip("the server lacks functions")
    nodes[1].call("FUNCTION", "FLUSH")
    with pytest.raises(AssertionError, match="function library user_profile"):
        workload.assert_content(nodes, expected)
