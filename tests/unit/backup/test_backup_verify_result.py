"""Results of a backup verification: success, corruption, or no result if the backup could not be read."""

import contextlib
import json
import time
import types
from dataclasses import replace
from unittest import mock

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed, Damaged, NotReachable
from ansible_collections.cistern.core.plugins.module_utils.backup.redis import verify
from ansible_collections.cistern.core.plugins.module_utils.backup.redis.manifest import write_manifest
from ansible_collections.cistern.core.plugins.module_utils.backup.restic import Snapshot
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.module_utils.redis.backups import TakeResult
from ansible_collections.cistern.core.plugins.module_utils.redis.job_instance import Selection
from fake_redis_job import MANIFEST, Job, build_backup
from messages import Message, raises

INTACT = Finding("BACKUP_VERIFY", "backup 1 is intact")


@pytest.fixture
def run(monkeypatch, tmp_path):
    """Return a function (is selected, error) -> (result or exception, Verification, repository was reached)."""

    def run(mine, error=None):
        reported, job = [], Job(tmp_path)
        (tmp_path / "verify").mkdir(exist_ok=True)

        def compare(_job):
            if error:
                raise error
            return INTACT

        client = types.SimpleNamespace(info=lambda _section: {})
        monkeypatch.setattr(job, "connect", lambda: client)
        monkeypatch.setattr(verify, "select_job_instance", lambda *_, **__: Selection(mine, "replica", "not elected"))
        monkeypatch.setattr(verify, "_verify_newest_backup", compare)
        monkeypatch.setattr(
            verify.metrics, "record_job_results", lambda _job, *facts: reported.append(facts) or build_backup("1")
        )
        try:
            found = verify.main(job)
        except BackupFailed as failed:
            found = failed
        assert not (tmp_path / "verify").exists()
        return found, reported[0][1], reported[0][0].reachable

    return run


def test_verification_result_is_recorded_only_on_the_instance_that_takes_the_backups(run):
    found, verdict, reached = run(True)
    assert found == TakeResult(INTACT, None, True, build_backup("1"))
    assert verdict.ok is True and verdict.at <= time.time() and 0 <= verdict.seconds < 60
    assert reached is True
    found, verdict, _reached = run(False)
    assert found.message == Message("BACKUP_SKIPPED", "not elected") and found.took is False and verdict is None


@pytest.mark.parametrize(
    ("error", "is_verdict", "reachable"),
    [
        (Damaged("corrupt"), True, True),
        # A backup that could not be read may still be intact.
        (BackupFailed("there is no room"), False, True),
        (NotReachable("it is away"), False, False),
        (OSError("no disk"), False, True),
    ],
)
def test_backup_is_recorded_as_corrupt_only_for_damaged_data_and_not_for_io_errors(run, error, is_verdict, reachable):
    found, verdict, reached = run(True, error)
    assert isinstance(found, BackupFailed) and str(found).endswith(str(error)) and reached is reachable
    assert (verdict is not None) == is_verdict
    assert not verdict or (verdict.ok, verdict.error) == (False, str(error))


@pytest.mark.parametrize(
    ("found", "why"),
    [
        ({}, None),
        ({"keys": 6}, [6, "keys", 7]),
        ({"size": 899}, [899, "bytes", 900]),
        ({"version": 11}, [11, "rdb", 10]),
    ],
)
def test_verification_compares_the_downloaded_rdb_file_with_the_backup_manifest(monkeypatch, tmp_path, found, why):
    file = replace(verify.rdb.RdbFile(keys=7, expires=1, version=10, size=900), **found)

    def restore(*words):
        directory = tmp_path / "verify"
        assert words == ("restore", "1", "--target", str(directory)) and directory.stat().st_mode & 0o777 == 0o700
        write_manifest(str(directory), MANIFEST)

    expected = []
    monkeypatch.setattr(verify.rdb, "require_free_space", lambda path, size: expected.append((path, size)))
    monkeypatch.setattr(verify.rdb, "validate_rdb", lambda _path: file)
    restic = types.SimpleNamespace(call=restore)
    before = contextlib.nullcontext() if why is None else raises(Damaged, "BACKUP_MANIFEST_MISMATCH", 1, why)
    verify.download_snapshot(restic, build_backup("1", bytes=900), str(tmp_path / "verify"))
    with before:
        assert verify.check_files(build_backup("1"), str(tmp_path / "verify")) == (MANIFEST, file)
    assert expected == [(str(tmp_path / "verify/dump.rdb"), 900)]


def tagged(name, *tags):
    return Snapshot(name, "", list(tags))


def test_only_the_last_verified_snapshot_keeps_the_verified_tag(monkeypatch, capsys):
    monkeypatch.setattr(verify.time, "time", lambda: 1795867200.9)
    called = []
    restic = types.SimpleNamespace(call=lambda *words: called.append(words))
    job = Job(restic=restic)
    snapshots = [
        tagged("1"),
        tagged("2", "redis", "verified", "verified=5"),
        tagged("3", "verified"),
        tagged("4", "redis"),
    ]
    verify._tag_snapshot_as_verified(job, snapshots, "3")
    assert called == [
        ("tag", "--remove", "verified", "2"),
        ("tag", "--add", "verified", "--add", "verified=1795867200", "3"),
    ]

    def refuse(*_words):
        raise NotReachable("the repository refuses it")

    # An append-only repository rejects tag changes.
    restic.call = refuse
    verify._tag_snapshot_as_verified(job, snapshots, "3")
    assert capsys.readouterr().out == Message("BACKUP_TAG_FAILED", "the repository refuses it")


def test_backup_from_newer_redis_is_not_reported_as_corrupt(monkeypatch, tmp_path):
    (tmp_path / "manifest.json").write_text("{}")
    monkeypatch.setattr(verify.aof, "validate_aof", mock.Mock(side_effect=Damaged("[BACKUP_AOF_CORRUPT]")))
    monkeypatch.setattr(
        verify.rdb, "validate_rdb", mock.Mock(side_effect=BackupFailed("[BACKUP_RDB_VERSION_UNSUPPORTED]"))
    )
    with raises(BackupFailed, "BACKUP_RDB_VERSION_UNSUPPORTED"):
        verify.check_files(build_backup("1"), str(tmp_path))


def test_reads_and_writes_the_manifest_format_of_existing_backups(tmp_path):
    written = {
        "deployment": "feed",
        "host": "feed4",
        "at": 1795867200.5,
        "seconds": 0.3,
        "role": "replica",
        "offset": 14,
        "redis": "7.0.15",
        "memory": 1000,
        "keyspace": {"before": {"0": 7}, "after": {"0": 8}},
        "sample": [[0, "a", "ff", 0]],
        "latency": {"mean": 0.1, "worst": 0.2, "answers": 3},
        "set": 1795867200,
        "slots": "0-5460+7000",
        "cluster": ["a line"],
        "keys": 8,
        "expires": 1,
        "rdb": 10,
        "bytes": 900,
    }
    path = tmp_path / "manifest.json"
    path.write_text(json.dumps(written))
    write_manifest(str(tmp_path), verify.read_manifest(str(tmp_path)))
    assert json.loads(path.read_text()) == written
