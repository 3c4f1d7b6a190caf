"""The copy of a server as a file: what redis-check-rdb of 7.0 says of it, and whether there is room."""

import time
import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed
from ansible_collections.cistern.core.plugins.module_utils.backup.redis import rdb
from messages import Message, raises

WHOLE = """\
[offset 0] Checking RDB file dump.rdb
[offset 27] AUX FIELD redis-ver = '7.0.15'
[offset 82] Selecting DB ID 0
[offset 81311] Checksum OK
[offset 81311] \\o/ RDB looks OK! \\o/
[info] 17 keys read
[info] 3 expires
[info] 2 already expired
"""
CUT = """\
[offset 82] Selecting DB ID 0
--- RDB ERROR DETECTED ---
[offset 40296] Unexpected EOF reading RDB file
[additional info] While doing: read-object-value
[additional info] Reading key 'bigl'
[info] 6 keys read
[info] 0 expires
"""


@pytest.fixture
def looked_at(monkeypatch, tmp_path):
    """Return what looks at a file: looked_at(content, output, code) -> what check() returns."""

    def look(content, output, ends="exit 0"):
        tool, file = tmp_path / "check", tmp_path / "dump.rdb"
        tool.write_text(f"#!/bin/sh\n[ \"$1\" = {file} ] && cat <<'EOF'\n{output}EOF\n{ends}\n", encoding="utf-8")
        tool.chmod(0o755)
        file.write_bytes(content)
        monkeypatch.setattr(rdb, "CHECK", str(tool))
        return rdb.check(str(file))

    return look


@pytest.mark.parametrize(("magic", "version"), [(b"REDIS0010", 10), (b"REDIS0012", 12), (b"VALKEY080", 80)])
def test_a_file_that_is_whole(looked_at, magic, version):
    found = looked_at(magic + b"\xfa" * 91, WHOLE)
    assert found == {"keys": 17, "expires": 3, "rdb": version, "bytes": 100}


@pytest.mark.parametrize("content", [b"", b"REDIS", b"redis0010..", b"SSIDER0010", b"<html>\n<body>", b"REDIS 010."])
def test_what_is_no_rdb_file_is_not_looked_at(looked_at, content):
    with raises(BackupFailed, "BACKUP_RDB_HEADER_INVALID"):
        looked_at(content, WHOLE)


@pytest.mark.parametrize(
    ("output", "ends", "why"),
    [
        (CUT, "exit 1", "Unexpected EOF reading RDB file"),
        (CUT.replace("Unexpected EOF reading RDB file", "RDB CRC error"), "exit 1", "RDB CRC error"),
        ("[offset 0] Checking RDB file\nCannot open file\n", "exit 1", "Cannot open file"),
        # by the kernel, for memory
        ("", "kill -9 $$", -9),
    ],
)
def test_a_file_that_is_damaged_is_told_why(looked_at, output, ends, why):
    with pytest.raises(BackupFailed) as raised:
        looked_at(b"REDIS0010", output, ends)
    assert str(raised.value) == Message("BACKUP_RDB_CORRUPT", why)


def test_a_tool_that_does_not_count_is_not_believed(looked_at):
    with raises(BackupFailed, "BACKUP_RDB_CHECK_UNPARSABLE"):
        looked_at(b"REDIS0010", WHOLE.replace("keys read", "things read"))


def test_a_copy_that_would_not_fit_is_not_begun(monkeypatch):
    monkeypatch.setattr(rdb.shutil, "disk_usage", lambda _folder: types.SimpleNamespace(free=rdb.SPARE + 1000))
    rdb.room("/srv/copy/dump.rdb", 1000)
    with raises(BackupFailed, "BACKUP_NO_SPACE", "/srv/copy", [256, 257]):
        rdb.room("/srv/copy/dump.rdb", 1 << 20)


# -- how it is fetched

CLIENT = types.SimpleNamespace(
    connection_pool=types.SimpleNamespace(connection_kwargs={"host": "192.0.2.2"}), ping=lambda: time.sleep(0.02)
)


@pytest.fixture
def fetched(monkeypatch, tmp_path):
    """Return what fetches a copy by a tool that does this: fetched(script) -> what fetch() returns."""

    def fetch(script):
        tool = tmp_path / "redis-cli"
        tool.write_text(
            f'#!/bin/sh\nfor last; do :; done\necho "$*" > {tmp_path}/arguments\n{script}\n', encoding="utf-8"
        )
        tool.chmod(0o755)
        monkeypatch.setattr(rdb, "CLI", str(tool))
        job = types.SimpleNamespace(port=6380, user="cistern-backup", secret=lambda name: f"geheim of {name}\n")
        return rdb.fetch(job, CLIENT, str(tmp_path / "dump.rdb"))

    return fetch


def test_a_copy_is_asked_for_with_the_password_in_the_environment(fetched, tmp_path):
    found = fetched(f'echo "$REDISCLI_AUTH" > {tmp_path}/password; sleep 0.2; echo REDIS0010 > "$last"')
    assert (tmp_path / "dump.rdb").read_bytes() == b"REDIS0010\n"
    assert (tmp_path / "password").read_text("utf-8") == "geheim of redis.password\n"
    words = f"-h 192.0.2.2 -p 6380 --user cistern-backup --no-auth-warning --rdb {tmp_path}/dump.rdb\n"
    assert (tmp_path / "arguments").read_text("utf-8") == words
    # the server was asked meanwhile
    assert 0.02 <= found["mean"] <= found["worst"] < 5 and 2 <= found["answers"] <= 10


@pytest.mark.parametrize(
    ("script", "why"),
    [
        ("echo 'sending SYNC'; echo 'SYNC failed: NOPERM'; echo; exit 1", "SYNC failed: NOPERM"),
        ("echo Error >&2; exit 1", "Error"),
        ("exit 3", "3"),
    ],
)
def test_a_server_that_does_not_give_its_data_is_told_why(fetched, script, why):
    with pytest.raises(BackupFailed) as raised:
        fetched(script)
    assert str(raised.value) == Message("BACKUP_TRANSFER_FAILED", why)


def test_a_server_that_sends_nothing_any_more_is_not_waited_for(fetched, monkeypatch):
    monkeypatch.setattr(rdb, "STALLED_SECONDS", 2)
    # A transfer that makes progress may take longer than the timeout.
    fetched('for each in $(seq 23); do sleep 0.1; echo x >> "$last"; done')
    monkeypatch.setattr(rdb, "STALLED_SECONDS", 0.3)
    with raises(BackupFailed, "BACKUP_TRANSFER_STALLED", 0.3):
        fetched("exec sleep 600")
