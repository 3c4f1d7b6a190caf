"""Calling pgBackRest and parsing its output. The error texts are from version 2.45."""

import json

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup import pgbackrest
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import (
    BackupFailed,
    Damaged,
    NoRepository,
    NotReachable,
    OtherCluster,
)
from messages import Message, raises
from pgbackrest_fakes import make_backup, make_stanza


@pytest.fixture
def fake_pgbackrest(monkeypatch, tmp_path):
    """Return a function (stdout, stderr, code) that fakes the binary and returns a PgBackRest for stanza db1."""

    def answer(stdout="", stderr="", code=0, ends=""):
        tool = tmp_path / "pgbackrest"
        for name, text in (("stdout", stdout), ("stderr", stderr)):
            (tmp_path / name).write_bytes(text if isinstance(text, bytes) else text.encode())
        tool.write_text(
            f'#!/bin/sh\necho "$*" > {tmp_path}/words\n{ends}\ncat {tmp_path}/stdout\ncat {tmp_path}/stderr >&2\n'
            f"exit {code}\n",
            encoding="utf-8",
        )
        tool.chmod(0o755)
        monkeypatch.setattr(pgbackrest, "BINARY", str(tool))
        return pgbackrest.PgBackRest("/etc/x.conf", "db1")

    return answer


def test_pgbackrest_command_line_has_stanza_and_no_secrets(fake_pgbackrest, tmp_path):
    assert fake_pgbackrest("done\n").call("backup", "--type=full") == "done\n"
    words = "--config=/etc/x.conf --stanza=db1 --log-level-console=off --log-level-stderr=error --type=full backup\n"
    assert (tmp_path / "words").read_text("utf-8") == words


def test_pgbackrest_times_out_on_an_unresponsive_repository(fake_pgbackrest):
    with raises(NotReachable, "BACKUP_REPOSITORY_TIMEOUT", 0.2):
        fake_pgbackrest(ends="exec sleep 5").call("info", seconds=0.2)


# -- Errors

INFO = "unable to load info file '/x/archive.info' or '/x/archive.info.copy':\n"
HEADERS = (
    "\n*** Path/Query ***:\nGET /tls/cipher-checksum?x=507\n*** Response Headers ***:\nx-amz-checksum-crc32: quota"
)
ERRORS = {
    "no_sftp": ("[032]: 'sftp' is not allowed for 'repo1-type' option", BackupFailed, "BACKUP_SFTP_UNSUPPORTED"),
    "another_password": (f"[095]: {INFO}CryptoError: unable to flush", NotReachable, "BACKUP_WRONG_PASSWORD"),
    "no_bucket": (f"[039]: HTTP request failed with 404 (Not Found):{HEADERS}", NotReachable, "BACKUP_BUCKET_MISSING"),
    "no_right": (f"[039]: HTTP request failed with 403 (Forbidden):{HEADERS}", NotReachable, "BACKUP_ACCESS_DENIED"),
    "certificate": (
        "[095]: unable to verify certificate presented by 's3:443': [20] unable to get local issuer certificate",
        NotReachable,
        "BACKUP_CERTIFICATE_UNTRUSTED",
    ),
    "refused": (
        "[049]: unable to connect to 's3:443': [111] Connection refused",
        NotReachable,
        "BACKUP_REPOSITORY_UNREACHABLE",
    ),
    "no_name": (
        "[049]: unable to get address for 's3': [-2] Name or service not known",
        NotReachable,
        "BACKUP_REPOSITORY_UNREACHABLE",
    ),
    "frozen": (
        "[042]: timeout after 60000ms waiting for read from 's3:443'",
        NotReachable,
        "BACKUP_REPOSITORY_UNREACHABLE",
    ),
    "full": ("[064]: unable to write '/srv/x': [28] No space left on device", BackupFailed, "BACKUP_REPOSITORY_FULL"),
    "full_store": (
        f"[039]: HTTP request failed with 507 (Insufficient Storage):{HEADERS}",
        BackupFailed,
        "BACKUP_REPOSITORY_FULL",
    ),
    "other_cluster": (
        "[028]: backup and archive info files exist but do not match the database\nHINT: is this the correct stanza?",
        OtherCluster,
        "BACKUP_STANZA_MISMATCH",
    ),
    "other_cluster_in_a_backup": (
        "[051]: PostgreSQL version 15, system-id 77 do not match stanza version 15, system-id 78",
        OtherCluster,
        "BACKUP_STANZA_MISMATCH",
    ),
    "flipped_bit": (
        "[029]: raised from local-1 protocol: zlib threw error: [-3] data error",
        Damaged,
        "BACKUP_REPOSITORY_CORRUPT",
    ),
    "cut_file": ("[095]: raised from local-1 protocol: unable to flush", Damaged, "BACKUP_REPOSITORY_CORRUPT"),
    "lost_file": (
        "[055]: raised from local-1 protocol: unable to open missing file '/x/1255.gz' for read",
        Damaged,
        "BACKUP_REPOSITORY_CORRUPT",
    ),
    "other_checksum": (
        "[026]: error restoring '/x': actual checksum 'a507' does not match expected checksum 'b'",
        Damaged,
        "BACKUP_REPOSITORY_CORRUPT",
    ),
    "no_stanza": (f"[055]: {INFO}FileMissingError: unable to open missing file", NoRepository, "BACKUP_STANZA_MISSING"),
}


@pytest.mark.parametrize("name", ERRORS)
def test_known_pgbackrest_errors_map_to_error_codes(fake_pgbackrest, name):
    complaint, kind, meaning = ERRORS[name]
    with pytest.raises(BackupFailed) as raised:
        fake_pgbackrest(stderr=f"ERROR: {complaint}\n", code=int(complaint[1:4])).call("backup")
    first = complaint.partition("\n")[0]
    assert type(raised.value) is kind and raised.value == Message(meaning, "backup", first)
    assert "\n" not in str(raised.value)


def test_no_space_error_during_a_restore_is_reported_as_a_full_disk_on_the_node(fake_pgbackrest):
    with raises(BackupFailed, "RESTORE_DISK_FULL"):
        fake_pgbackrest(stderr="ERROR: [064]: unable to write '/x': [28] No space left on device\n", code=64).call(
            "restore"
        )


@pytest.mark.parametrize("name", ["db507", "tls-checksum", "ssl.cipher.example", "quota"])
def test_file_names_in_pgbackrest_errors_do_not_affect_the_error_code(fake_pgbackrest, name):
    complaint = f"[050]: unable to acquire lock on file '/x/{name}.lock': Resource temporarily unavailable"
    with pytest.raises(pgbackrest.Failure) as raised:
        fake_pgbackrest(stderr=f"ERROR: {complaint}\n       HINT: is another process running?\n", code=50).call(
            "annotate"
        )
    assert raised.value.code == pgbackrest.LOCKED and str(raised.value) == Message(
        "BACKUP_PGBACKREST_FAILED", "annotate", complaint
    )


def test_binary_data_is_stripped_from_pgbackrest_errors(fake_pgbackrest):
    with raises(BackupFailed, "BACKUP_PGBACKREST_FAILED", "check", "[029]: line 1: O2..."):
        fake_pgbackrest(stderr=b"ERROR: [029]: line 1: O2\xe4\x17$ ab\n", code=29).call("check")
    with raises(BackupFailed, "BACKUP_PGBACKREST_FAILED", "check"):
        fake_pgbackrest(code=1).call("check")


# -- Repository contents

# Verbatim output for a repository with a different password.
UNDECRYPTABLE = (
    "[FormatError] unable to load info file '/x/backup.info' or '/x/backup.info.copy':\n"
    "FormatError: key/value found outside of section at line 1: O2-$ G\x08;p#\x17\x7f"
)


def encode_info(*found):
    return json.dumps(found).encode().replace(rb"\u0008", b"\x08").replace(rb"\u0017", b"\x17")


def test_pgbackrest_info_returns_backups_by_stanza(fake_pgbackrest):
    found = fake_pgbackrest(
        encode_info(make_stanza("db1", make_backup("20261128-120000F")), make_stanza("db2", code=2))
    ).info()
    assert [each.label for each in found["db1"].backups] == ["20261128-120000F"]
    assert found["db2"].backups == [] and fake_pgbackrest("[]\n").info() == fake_pgbackrest("").info() == {}


def test_wrong_repository_password_is_detected_even_if_pgbackrest_prints_invalid_json(fake_pgbackrest):
    answer = encode_info(make_stanza("db1", code=99, message=UNDECRYPTABLE))
    with pytest.raises(ValueError, match="control character"):
        json.loads(answer)
    with raises(NotReachable, "BACKUP_WRONG_PASSWORD"):
        fake_pgbackrest(answer).info()


def test_pgbackrest_info_skips_unreadable_stanzas_of_other_clusters(fake_pgbackrest):
    """They may belong to a cluster with another password, or be in creation."""
    half = make_stanza("db3", code=3, message="missing stanza data")
    found = fake_pgbackrest(
        encode_info(make_stanza("db1"), make_stanza("db2", code=99, message=UNDECRYPTABLE), half)
    ).info()
    assert list(found) == ["db1"]


def test_pgbackrest_info_fails_if_no_stanza_is_readable(fake_pgbackrest):
    with raises(NotReachable, "BACKUP_WRONG_PASSWORD"):
        fake_pgbackrest(encode_info(make_stanza("db2", code=99, message=UNDECRYPTABLE))).info()
