"""The start guard downloads a replica's data with a plain SYNC, for which Valkey might choose an older RDB format."""

import workload
from ansible_collections.cistern.core.plugins.module_utils.redis.connection import Connection
from local_redis import start_server


def test_downloaded_snapshot_has_the_whole_workload(network):
    source, target = start_server(network), start_server(network)
    expected = workload.write(source)
    target.service.stop()
    with Connection(source.address, source.port, "", source.password, seconds=60) as connection:
        (target.data_directory / "dump.rdb").write_bytes(b"".join(connection.stream_snapshot()))
    target.service.start()
    workload.assert_content(target, expected)
