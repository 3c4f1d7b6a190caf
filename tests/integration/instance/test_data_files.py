"""Observing and copying the data files that a real server wrote."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis import data_files, data_sets
from local_redis import start_replica, start_server
from messages import Message
from waiting import wait_for


def test_reads_the_replication_position_from_the_rdb_header(network):
    server = start_server(network, {"repl-ping-replica-period": 3600})
    start_replica(network, server)
    settings = server.call("CONFIG GET", "*")
    assert not data_files.inspect_rdb_and_aof_files(settings).has_data
    server.call("FUNCTION", "LOAD", "#!lua name=a\nredis.register_function('a', function() end)" + " " * 500)
    server.client().mset(dict.fromkeys(range(300), 1))
    wait_for(lambda: server.call("SAVE"))
    data, info = data_files.inspect_rdb_and_aof_files(settings), server.call("INFO")
    assert (data.loads, data.keys, data.exact) == ("rdb", 300, False)
    assert (data.replication_id, data.offset) == (info["master_replid"], info["master_repl_offset"])
    assert data.memory_bytes and data.free_bytes
    ignored = data_files.inspect_rdb_and_aof_files({**settings, "appendonly": "yes"})
    assert ignored.files and not ignored.loads and not ignored.has_data


@pytest.mark.parametrize("directives", [{"save": "900 1"}, {"appendonly": "yes"}], ids=["rdb", "aof"])
def test_safety_copy_of_data_files_is_unaffected_by_later_writes(network, directives):
    server = start_server(network, directives)
    settings = server.call("CONFIG GET", "*")
    for database in (0, 3):
        server.client(db=database).mset({"a": 1, "b": 2})
    server.service.restart()
    message = data_files.make_safety_copy(settings)
    [copy] = server.data_directory.glob("cistern-kept-*")
    assert message == Message("REDIS_DATA_KEPT", copy)
    server.call("FLUSHALL")
    server.service.stop()
    with server.host.activated():
        assert not data_files.inspect_rdb_and_aof_files(settings, count_keys=True).has_data
        kept = data_files.inspect_rdb_and_aof_files({**settings, "dir": str(copy)}, count_keys=True)
    assert (kept.exact, kept.keys, kept.databases) == (True, 4, [0, 3])


@pytest.mark.parametrize("content", [b"garbage", b"REDIS0010\xfa\x81" + b"\xff" * 8, b"REDIS0010", b"REDIS0014\xf2\0"])
def test_rdb_file_with_an_unknown_record_may_have_any_number_of_keys(tmp_path, content):
    (tmp_path / "dump.rdb").write_bytes(content)
    data = data_sets.build_from_data_files(data_files.inspect_rdb_and_aof_files({"dir": str(tmp_path)}), "complete")
    assert data_sets.may_lack_most_keys(data_sets.DataSet(1000, True), data)
