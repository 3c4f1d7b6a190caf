"""Downloading and validating RDB files. The sample output is from redis-check-rdb 7.0."""

import time
import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed
from ansible_collections.cistern.core.plugins.module_utils.backup.redis import rdb
from fake_redis_job import Job
from messages import Message, raises

INTACT_OUTPUT = """\
[offset 0] Checking RDB file dump.rdb
[offset 27] AUX FIELD redis-ver = '7.0.15'
[offset 82] Selecting DB ID 0
[offset 81311] Checksum OK
[offset 81311] \\o/ RDB looks OK! \\o/
[info] 17 keys read
[info] 3 expires
[info] 2 already expired
"""
TRUNCATED_OUTPUT = """\
[offset 82] Selecting DB ID 0
--- RDB ERROR DETECTED ---
[offset 40296] Unexpected EOF reading RDB file
[additional info] While doing: read-object-value
[additional info] Reading key 'bigl'
[info] 6 keys read
[info] 0 expires
"""


@pytest.fixture
def check_rdb(monkeypatch, tmp_path):
    """Return a function (content, output, ends) that calls check() with a fake redis-check-rdb."""

    def look(content, output, ends="exit 0"):
        tool, file = tmp_path / "check", tmp_path / "dump.rdb"
        tool.write_text(f"#!/bin/sh\n[ \"$1\" = {file} ] && cat <<'EOF'\n{output}EOF\n{ends}\n", encoding="utf-8")
        tool.chmod(0o755)
        file.write_bytes(content)
        monkeypatch.setattr(rdb, "CHECK", str(tool))
        return rdb.validate_rdb(str(file))

    return look


@pytest.mark.parametrize(("magic", "version"), [(b"REDIS0010", 10), (b"REDIS0012", 12), (b"VALKEY080", 80)])
def test_accepts_intact_rdb_file(check_rdb, magic, version):
    found = check_rdb(magic + b"\xfa" * 91, INTACT_OUTPUT)
    assert found == rdb.RdbFile(keys=17, expires=3, version=version, size=100, databases=[0])


@pytest.mark.parametrize("content", [b"", b"REDIS", b"redis0010..", b"SSIDER0010", b"<html>\n<body>", b"REDIS 010."])
def test_rejects_file_without_rdb_header(check_rdb, content):
    with raises(BackupFailed, "BACKUP_RDB_HEADER_INVALID"):
        check_rdb(content, INTACT_OUTPUT)


@pytest.mark.parametrize(
    ("output", "ends", "why"),
    [
        (TRUNCATED_OUTPUT, "exit 1", "Unexpected EOF reading RDB file"),
        (TRUNCATED_OUTPUT.replace("Unexpected EOF reading RDB file", "RDB CRC error"), "exit 1", "RDB CRC error"),
        ("[offset 0] Checking RDB file\nCannot open file\n", "exit 1", "Cannot open file"),
        # Killed by the OOM killer.
        ("", "kill -9 $$", -9),
    ],
)
def test_reports_cause_of_rdb_corruption(check_rdb, output, ends, why):
    with pytest.raises(BackupFailed) as raised:
        check_rdb(b"REDIS0010", output, ends)
    assert str(raised.value) == Message("BACKUP_RDB_CORRUPT", why)


def test_rejects_redis_check_rdb_output_without_a_key_count(check_rdb):
    with raises(BackupFailed, "BACKUP_RDB_CHECK_UNPARSABLE"):
        check_rdb(b"REDIS0010", INTACT_OUTPUT.replace("keys read", "things read"))


def test_refuses_rdb_download_without_enough_disk_space(monkeypatch):
    monkeypatch.setattr(rdb.fs, "read_free_bytes", lambda _directory: rdb.SPARE_BYTES + 1000)
    rdb.require_free_space("/srv/copy/dump.rdb", 1000)
    with raises(BackupFailed, "BACKUP_NO_SPACE", "/srv/copy", [256, 257]):
        rdb.require_free_space("/srv/copy/dump.rdb", 1 << 20)


# -- Download

CLIENT = types.SimpleNamespace(
    connection_pool=types.SimpleNamespace(connection_kwargs={"host": "192.0.2.2"}), ping=lambda: time.sleep(0.02)
)


@pytest.fixture
def fetch_rdb(monkeypatch, tmp_path):
    """Return a function that calls fetch() with a shell script in place of redis-cli."""

    def fetch(script):
        tool = tmp_path / "redis-cli"
        tool.write_text(
            f'#!/bin/sh\nfor last; do :; done\necho "$*" > {tmp_path}/arguments\n{script}\n', encoding="utf-8"
        )
        tool.chmod(0o755)
        monkeypatch.setattr(rdb, "CLI", str(tool))
        job = Job(port=6380)
        return rdb._download_with_cli(job, CLIENT, str(tmp_path / "dump.rdb"))

    return fetch


def test_passes_password_to_redis_cli_in_environment(fetch_rdb, tmp_path):
    found = fetch_rdb(f'echo "$REDISCLI_AUTH" > {tmp_path}/password; sleep 0.2; echo REDIS0010 > "$last"')
    assert (tmp_path / "dump.rdb").read_bytes() == b"REDIS0010\n"
    assert (tmp_path / "password").read_text("utf-8") == "geheim of redis.password\n"
    words = f"-h 192.0.2.2 -p 6380 --user cistern-backup --no-auth-warning --rdb {tmp_path}/dump.rdb\n"
    assert (tmp_path / "arguments").read_text("utf-8") == words
    # The server was pinged during the download.
    assert 0.02 <= found.mean <= found.worst < 5 and 2 <= found.answers <= 10


@pytest.mark.parametrize(
    ("script", "why"),
    [
        ("echo 'sending SYNC'; echo 'SYNC failed: NOPERM'; echo; exit 1", "SYNC failed: NOPERM"),
        ("echo Error >&2; exit 1", "Error"),
        ("exit 3", "3"),
    ],
)
def test_reports_cause_of_failed_rdb_transfer(fetch_rdb, script, why):
    with pytest.raises(BackupFailed) as raised:
        fetch_rdb(script)
    assert str(raised.value) == Message("BACKUP_TRANSFER_FAILED", why)


def test_aborts_stalled_rdb_transfer(fetch_rdb, monkeypatch):
    monkeypatch.setattr(rdb, "STALLED_SECONDS", 2)
    # A transfer that makes progress may take longer than the timeout.
    fetch_rdb('for each in $(seq 23); do sleep 0.1; echo x >> "$last"; done')
    monkeypatch.setattr(rdb, "STALLED_SECONDS", 0.3)
    with raises(BackupFailed, "BACKUP_TRANSFER_STALLED", 0.3):
        fetch_rdb("exec sleep 600")
