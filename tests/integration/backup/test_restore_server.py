"""The temporary server that serves a backup during a restore."""

import os

import pytest
import redis
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed
from ansible_collections.cistern.core.plugins.module_utils.redis.restore import server
from local_redis import start_server
from messages import raises

PASSWORD = 'se "cret" \\ ü\nloadmodule x'


@pytest.fixture
def directory(network):
    """A directory with an RDB file that has one key."""
    source = start_server(network)
    source.call("SET", "key", "value")
    source.call("SAVE")
    found = source.host.make_directory("/var/lib/restore")
    (source.data_directory / server.DUMP).rename(found / server.DUMP)
    with source.host.activated():
        yield found


@pytest.mark.parametrize("user", ["", "re'plica"])
def test_serves_the_backup_only_with_the_replication_login_and_cannot_load_modules(directory, user):
    with server.TemporaryServer(str(directory), (user, PASSWORD)) as source:
        client = redis.Redis(server.ADDRESS, source.port, username=user or None, password=PASSWORD)
        assert client.get("key") == b"value"
        pid = client.info()["process_id"]
        with pytest.raises(redis.AuthenticationError):
            redis.Redis(server.ADDRESS, source.port).get("key")
        with pytest.raises(redis.ResponseError, match="unknown command"):
            client.module_list()
    assert not directory.exists() and not os.path.exists(f"/proc/{pid}")


def test_failure_is_reported_without_the_password(directory):
    with raises(Failed, "RESTORE_TEMPORARY_SERVER_FAILED") as failed:
        server.TemporaryServer(str(directory), ("invalid name", "topsecret")).__enter__()
    assert "topsecret" not in str(failed.value) and not directory.exists()


def test_timeout_removes_the_backup(directory, monkeypatch):
    monkeypatch.setattr(server, "LOAD_SECONDS", 0)
    monkeypatch.setattr(server.TemporaryServer, "_is_loaded", lambda _self: False)
    with raises(Failed, "RESTORE_TEMPORARY_SERVER_TIMEOUT"):
        server.TemporaryServer(str(directory), ("", "")).__enter__()
    assert not directory.exists()
