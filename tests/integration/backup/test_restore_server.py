"""The temporary server that loads a backup, and the source that sends one to a server."""

import os

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed
from ansible_collections.cistern.core.plugins.module_utils.redis import temporary_server
from ansible_collections.cistern.core.plugins.module_utils.redis.client import Client, RedisError
from ansible_collections.cistern.core.plugins.module_utils.redis.info import Info
from ansible_collections.cistern.core.plugins.module_utils.redis.restore import server
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.file_source import FileSource
from certificates import Authority
from local_redis import start_server
from messages import raises
from waiting import wait_for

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


@pytest.mark.parametrize("uses_tls", [False, True])
def test_server_replicates_the_file(directory, network, tmp_path, uses_tls):
    settings = {}
    if uses_tls:
        authority = Authority.unknown(has_key_usage=False)
        files = authority.certificate_for(tmp_path / "server")
        (tmp_path / "ca.crt").write_text(authority.pem())
        settings = {
            "tls-cert-file": str(files["sslcert"]),
            "tls-key-file": str(files["sslkey"]),
            "tls-ca-cert-file": str(tmp_path / "ca.crt"),
            "tls-replication": "yes",
            "masteruser": "replica",
        }
    target = start_server(network, settings)
    target.call("CONFIG", "SET", "masterauth", PASSWORD)
    with FileSource(str(directory / server.DUMP), {**settings, "masterauth": PASSWORD}) as source:
        target.call("REPLICAOF", server.ADDRESS, source.link)
        wait_for(lambda: target.call("INFO", "replication")["master_link_status"] == "up")
    assert target.call("GET", "key") == "value"


@pytest.mark.parametrize("password", [None, "wrong"])
def test_file_is_not_sent_without_the_password(directory, password):
    with FileSource(str(directory / server.DUMP), {"masterauth": PASSWORD}) as source, pytest.raises(RedisError):
        Client(server.ADDRESS, source.link, password=password).execute_command("PSYNC", "?", -1)
    assert source.transfers == 0


def test_link_is_not_sent(directory):
    (directory / "link").symlink_to(server.DUMP)
    with pytest.raises(OSError, match="link"):
        FileSource(str(directory / "link"), {}).__enter__()


def test_temporary_server_cannot_load_modules(directory):
    with server.TemporaryServer(str(directory)) as source:
        assert source.client.execute_command("GET", "key") == "value"
        pid = source.client.info().get_int("process_id")
        with pytest.raises(RedisError, match="unknown command"):
            source.client.execute_command("MODULE", "LIST")
    assert not directory.exists() and not os.path.exists(f"/proc/{pid}")


def test_failure_removes_the_backup(directory):
    (directory / server.DUMP).write_text("not an RDB file")
    with raises(Failed, "RESTORE_TEMPORARY_SERVER_FAILED"):
        server.TemporaryServer(str(directory)).__enter__()
    assert not directory.exists()


def test_loading_continues_until_it_stalls(directory, monkeypatch):
    loaded = iter([1, 2, 3, 4, 4])
    monkeypatch.setattr(temporary_server, "LOAD_STALL_SECONDS", 0)
    monkeypatch.setattr(
        Client, "info", lambda *_: Info.from_parsed({"loading": 1, "loading_loaded_bytes": next(loaded)})
    )
    with raises(Failed, "RESTORE_TEMPORARY_SERVER_TIMEOUT", 4):
        server.TemporaryServer(str(directory)).__enter__()
    assert not directory.exists()
