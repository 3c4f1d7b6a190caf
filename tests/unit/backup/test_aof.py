"""Copying and truncating the append-only file, and selecting a backup for point-in-time recovery."""

import dataclasses
import os
import subprocess
import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed, Damaged
from ansible_collections.cistern.core.plugins.module_utils.backup.redis import aof, listing, take
from ansible_collections.cistern.core.plugins.module_utils.backup.redis.job import AofLocation
from fake_redis_job import Job, build_backup
from messages import raises

MANIFEST = (
    "file appendonly.aof.5.base.rdb seq 5 type b\nfile appendonly.aof.5.incr.aof seq 5 type i startoffset 265040595\n"
)


@pytest.fixture
def server(tmp_path, monkeypatch):
    """Create an AOF directory. Return {aof, ran: arguments of each redis-check-aof call, fails: its exit code}."""
    directory = tmp_path / "appendonlydir"
    directory.mkdir()
    (directory / "appendonly.aof.manifest").write_text(MANIFEST)
    (directory / "appendonly.aof.5.base.rdb").write_bytes(b"REDIS0012")
    (directory / "appendonly.aof.5.incr.aof").write_bytes(
        b"#TS:1000\r\n*1\r\n$4\r\nPING\r\n#TS:1060\r\n*1\r\n$4\r\nPING\r\n"
    )
    state = {"ran": [], "fails": 0}

    def run(words, **_options):
        state["ran"].append(words[1:])
        return types.SimpleNamespace(returncode=state["fails"], stdout="AOF is not valid\n", stderr="")

    monkeypatch.setattr(subprocess, "run", run)
    state["aof"] = AofLocation(str(directory), "appendonly.aof")
    return state


def test_aof_backup_copies_all_files_and_reports_their_time_range(server, tmp_path):
    found = aof.copy_aof(server["aof"], str(tmp_path / "copy"))
    copied = tmp_path / "copy/aof"
    assert {path.name for path in copied.iterdir()} == {path.name for path in (tmp_path / "appendonlydir").iterdir()}
    assert found == aof.AofCopy(1000, 1060, sum(path.stat().st_size for path in copied.iterdir()))
    # The last command may be incomplete.
    assert server["ran"] == [["--fix", str(copied / "appendonly.aof.manifest")]]


def test_copies_nothing_if_aof_backup_is_disabled(tmp_path):
    assert aof.copy_aof(None, str(tmp_path)) == aof.AofCopy() and list(tmp_path.iterdir()) == []


def test_aof_without_timestamps_has_no_time_range(server, tmp_path):
    (tmp_path / "appendonlydir/appendonly.aof.5.incr.aof").write_bytes(b"*1\r\n$4\r\nPING\r\n")
    found = aof.copy_aof(server["aof"], str(tmp_path / "copy"))
    assert (found.since, found.until) == (None, None) and found.size


@pytest.mark.parametrize(
    ("content", "modified", "expected"),
    [
        (b"#TS:1000\r\nPING\r\n", 1000, (900, 2000)),
        (b"PING\r\n#TS:1000\r\nPING\r\n", 1000, (999, 2000)),
        (b"#TS:890\r\nPING\r\n#TS:2001\r\nPING\r\n", 2001, (890, 2001)),
        (b"", 899, (900, 2000)),
        (b"PING\r\n", 1500, (1500, 2000)),
        (b"PING\r\n", 2001, (None, None)),
    ],
)
def test_range_includes_idle_times_but_no_time_before_an_undated_command(server, tmp_path, content, modified, expected):
    base, appended = (tmp_path / f"appendonlydir/appendonly.aof.5.{name}" for name in ("base.rdb", "incr.aof"))
    appended.write_bytes(content)
    os.utime(base, (900, 900))
    os.utime(appended, (modified, modified))
    found = aof.copy_aof(server["aof"], str(tmp_path / "copy"), complete_until=2000)
    assert (found.since, found.until) == expected


def test_finds_aof_timestamp_across_a_read_block_boundary(server, tmp_path, monkeypatch):
    monkeypatch.setattr(aof, "_BLOCK", 7)
    found = aof.copy_aof(server["aof"], str(tmp_path / "copy"))
    assert (found.since, found.until) == (1000, 1060)


def test_ignores_aof_timestamp_marker_inside_a_value(server, tmp_path):
    path = tmp_path / "appendonlydir/appendonly.aof.5.incr.aof"
    path.write_bytes(b"#TS:1000\r\n$9\r\nx #TS:99\r\n")
    assert aof.copy_aof(server["aof"], str(tmp_path / "copy")).until == 1000


def test_aof_copy_is_repeated_after_a_concurrent_rewrite(server, tmp_path, monkeypatch):
    real, calls = aof._read_manifest, []

    def manifest(directory, name):
        calls.append(name)
        return real(directory, name) if len(calls) != 2 else ["another"]

    monkeypatch.setattr(aof, "_read_manifest", manifest)
    assert aof.copy_aof(server["aof"], str(tmp_path / "copy")).since == 1000 and len(calls) == 5


def test_aof_copy_fails_if_a_file_stays_missing(server, tmp_path):
    (tmp_path / "appendonlydir/appendonly.aof.5.base.rdb").unlink()
    with raises(BackupFailed, "BACKUP_AOF_UNSTABLE", "auto-aof-rewrite-percentage"):
        aof.copy_aof(server["aof"], str(tmp_path / "copy"))


def test_aof_is_checked_and_truncated_with_redis_check_aof(server, tmp_path):
    aof.copy_aof(server["aof"], str(tmp_path))
    manifest = str(tmp_path / "aof/appendonly.aof.manifest")
    aof.validate_aof(str(tmp_path))
    assert aof.truncate_aof(str(tmp_path), 1030.9) == "appendonly.aof"
    assert server["ran"][1:] == [[manifest], ["--truncate-to-timestamp", "1030", manifest]]
    server["fails"] = 1
    with raises(Damaged, "BACKUP_AOF_CORRUPT", "AOF is not valid"):
        aof.validate_aof(str(tmp_path))


def test_backup_without_an_aof_passes_validation_but_point_in_time_truncation_fails(tmp_path):
    aof.validate_aof(str(tmp_path))
    with raises(BackupFailed, "BACKUP_AOF_MISSING"):
        aof.truncate_aof(str(tmp_path), 1000)


# -- Selection by time

NOON = 1795867200


def make_listing(**at):
    """Return a listing, newest first, from name=(backup time, aof_since, aof_until)."""
    found = [build_backup(name, when, aof_since=since, aof_until=until) for name, (when, since, until) in at.items()]
    return sorted(found, key=lambda each: each.at, reverse=True)


@pytest.mark.parametrize(
    ("wanted", "meant", "moment"),
    [
        (NOON - 1, "before", None),  # Just before the AOF range.
        (NOON, "first", NOON),
        (NOON + 500, "first", NOON + 500),  # The oldest backup that covers the time.
        (NOON + 1000, "first", NOON + 1000),
        (NOON + 1001, "second", NOON + 1001),
        (NOON + 4000, "second", None),  # No AOF covers the time, so the newest earlier backup is used.
    ],
)
def test_selects_point_in_time_recovery_if_an_aof_backup_covers_the_requested_time(wanted, meant, moment):
    found = make_listing(
        before=(NOON - 3600, None, None),
        first=(NOON + 1005, NOON, NOON + 1000),
        second=(NOON + 3600, NOON, NOON + 3590),
    )
    chosen = listing.select_backup(found, str(wanted))
    assert (chosen.id, chosen.moment) == (meant, moment)


def test_selecting_a_backup_by_time_skips_safety_backups_taken_before_a_restore():
    found = [
        dataclasses.replace(each, kept=each.id == "kept")
        for each in make_listing(taken=(NOON, None, None), kept=(NOON + 9, NOON, NOON + 8))
    ]
    assert listing.select_backup(found, str(NOON + 5)).id == "taken"


# -- Retention


def test_manual_backups_have_a_different_retention_policy_than_scheduled_backups():
    called = []
    restic = types.SimpleNamespace(call=lambda *words: called.append(words), snapshots=lambda _series: [])
    take._apply_retention(Job(restic=restic, keep={"hourly": 24, "daily": 0}))
    common = ("forget", "--host", "cache", "--tag")
    more = ("--group-by", "host", "--keep-tag", "verified")
    assert called == [
        (*common, "redis,manual", *more, "--keep-within", "7d"),
        (*common, "redis,scheduled", *more, "--keep-hourly", "24", "--keep-daily", "0", "--prune"),
    ]


def test_refuses_a_manifest_that_names_a_file_outside_its_directory(server, tmp_path):
    (tmp_path / "password").write_text("of the backup job")
    (tmp_path / "appendonlydir/appendonly.aof.manifest").write_text("file ../password seq 1 type i\n")
    with raises(BackupFailed, "BACKUP_AOF_MANIFEST_INVALID"):
        aof.copy_aof(server["aof"], str(tmp_path / "copy"))
    assert not (tmp_path / "copy/password").exists()
