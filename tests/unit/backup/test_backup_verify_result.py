"""Results of a backup verification: success, corruption, or no result if the backup could not be read."""

import contextlib
import json
import time
import types
from unittest import mock

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed, Damaged, NotReachable
from ansible_collections.cistern.core.plugins.module_utils.backup.redis import verify
from ansible_collections.cistern.core.plugins.module_utils.redis.job_instance import Election
from messages import Message, raises


@pytest.fixture
def run(monkeypatch, tmp_path):
    """Return a function (is elected, error) -> (result or exception, verification state, run state)."""

    def run(mine, error=None):
        reported, job = [], types.SimpleNamespace(host="redis2", nodes=[], has_slots=False, clean=lambda: None)
        job.locked, job.path = contextlib.nullcontext, lambda *names: str(tmp_path.joinpath(*names))
        (tmp_path / "verify").mkdir(exist_ok=True)

        def compare(_job):
            if error:
                raise error
            return "backup 1 is intact"

        client = types.SimpleNamespace(info=lambda _section: {})
        monkeypatch.setattr(verify.take, "make_database_connector", lambda _job: lambda _number: client)
        monkeypatch.setattr(verify, "elect_instance_to_scan", lambda *_: Election(mine, "replica", "not elected"))
        monkeypatch.setattr(verify, "_verify_newest_backup", compare)
        monkeypatch.setattr(
            verify.metrics, "record_job_results", lambda _job, **facts: reported.append(facts) or {"id": "1"}
        )
        try:
            found = verify.main(job)
        except BackupFailed as failed:
            found = failed
        assert not (tmp_path / "verify").exists()
        return found, reported[0]["verify"], reported[0]["run"]

    return run


def test_verification_result_is_recorded_only_on_the_instance_that_takes_the_backups(run):
    found, verdict, reached = run(True)
    assert found == {"text": "backup 1 is intact", "took": True, "snapshot": {"id": "1"}}
    assert verdict["ok"] is True and verdict["at"] <= time.time() and 0 <= verdict["seconds"] < 60
    assert reached == {"reachable": True}
    found, verdict, _reached = run(False)
    assert found["text"] == Message("BACKUP_SKIPPED", "not elected") and found["took"] is False and verdict is None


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
    assert isinstance(found, BackupFailed) and str(found) == str(error) and reached == {"reachable": reachable}
    assert (verdict is not None) == is_verdict
    assert not verdict or (verdict["ok"], verdict["why"]) == (False, str(error))


@pytest.mark.parametrize(
    ("found", "why"),
    [({}, None), ({"keys": 6}, [6, "keys", 7]), ({"bytes": 899}, [899, "bytes", 900]), ({"rdb": 11}, [11, "rdb", 10])],
)
def test_verification_compares_the_downloaded_rdb_file_with_the_backup_manifest(monkeypatch, tmp_path, found, why):
    manifest = {"keys": 7, "bytes": 900, "rdb": 10, "expires": 1}

    def restore(*words):
        directory = tmp_path / "verify"
        assert words == ("restore", "1", "--target", str(directory)) and directory.stat().st_mode & 0o777 == 0o700
        (directory / "manifest.json").write_text(json.dumps(manifest), encoding="utf-8")

    expected = []
    monkeypatch.setattr(verify.rdb, "require_free_space", lambda path, size: expected.append((path, size)))
    monkeypatch.setattr(verify.rdb, "validate_rdb", lambda path: {**manifest, **found, "path": path})
    restic = types.SimpleNamespace(call=restore)
    before = contextlib.nullcontext() if why is None else raises(Damaged, "BACKUP_MANIFEST_MISMATCH", 1, why)
    with before:
        assert verify.download_snapshot(restic, {"id": "1", "bytes": 900}, str(tmp_path / "verify")) == manifest
    assert expected == [(str(tmp_path / "verify/dump.rdb"), 900)]


def tagged(name, *tags):
    return {"short_id": name, "tags": list(tags) or None}


def test_only_the_last_verified_snapshot_keeps_the_verified_tag(monkeypatch, capsys):
    monkeypatch.setattr(verify.time, "time", lambda: 1795867200.9)
    called = []
    restic = types.SimpleNamespace(call=lambda *words: called.append(words))
    job = types.SimpleNamespace(restic=restic, deployment="cache")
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
        verify.download_snapshot(mock.Mock(), {"id": "1"}, str(tmp_path))
