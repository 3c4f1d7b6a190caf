"""The stanza, backup and check jobs of a Citus node."""

import contextlib

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.citus import check, nodes, retention, stanza, take
from ansible_collections.cistern.core.plugins.module_utils.backup.citus.job import JobState
from ansible_collections.cistern.core.plugins.module_utils.backup.citus.spec import Retention
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import (
    BackupFailed,
    Damaged,
    NotReachable,
    OtherCluster,
)
from ansible_collections.cistern.core.plugins.module_utils.backup.pgbackrest import LOCKED, Failure
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.points import (
    BaseBackup,
    RestorePoint,
    WalPosition,
)
from fake_backup_job import Job
from messages import Message, raises
from pgbackrest_fakes import NOON, Repository, make_backup
from pgbackrest_fakes import make_stanza as stanza_of

FULL, LATER = make_backup("20261128-120000F"), make_backup("20261129-120000F", at=NOON + 86400)
UNREACHABLE = NotReachable("the repository does not answer")


def failure(code):
    found = Failure(f"pgbackrest: [0{code}]")
    found.code = code
    return found


@pytest.fixture(autouse=True)
def free_backup_lock(monkeypatch):
    """Make the cluster's backup lock available immediately."""
    monkeypatch.setattr(nodes, "hold_cluster_backup_lock", lambda _job: contextlib.nullcontext())
    monkeypatch.setattr(retention, "_read_restore_points_to_keep", lambda _job: [])


def commands(job):
    return [call[0] for call in job.pgbackrest.calls]


# -- Stanza


def test_pgbackrest_setup_creates_the_stanza_and_checks_wal_archiving(tmp_path):
    job = Job(tmp_path, Repository("db1"))
    assert stanza.main(job).message == Message("BACKUP_WAL_ARCHIVING_OK", "s3:backups/chat", "db1")
    assert commands(job) == ["stanza-create", "check"]


@pytest.mark.parametrize(
    ("fails", "text"),
    [
        # archive_mode is off until the restart.
        ({"check": failure(stanza.NO_ARCHIVE)}, Message("BACKUP_ARCHIVING_NEEDS_RESTART", "db1")),
        # A locked stanza already exists.
        ({"stanza_create": failure(LOCKED)}, Message("BACKUP_WAL_ARCHIVING_OK", "db1")),
    ],
)
def test_pgbackrest_stanza_setup_succeeds_while_a_restart_is_pending_or_a_backup_is_running(tmp_path, fails, text):
    assert stanza.main(Job(tmp_path, Repository("db1", **fails))).message == text


@pytest.mark.parametrize(
    "fails", [{"stanza_create": failure(32)}, {"check": failure(82)}, {"stanza_create": UNREACHABLE}]
)
def test_failed_stanza_creation_is_recorded_in_the_job_state(tmp_path, fails):
    job = Job(tmp_path, Repository("db1", **fails))
    with pytest.raises(BackupFailed):
        stanza.main(job)
    facts = job.load_state()
    assert (facts.check.ok, facts.reachable) == (False, UNREACHABLE not in fails.values())


def test_pgbackrest_stanza_of_another_cluster_is_rejected_unless_stanza_upgrade_is_requested(tmp_path):
    repository = Repository("db1", stanza_create=OtherCluster("it has others"))
    job = Job(tmp_path, repository)
    with raises(BackupFailed, "BACKUP_STANZA_MISMATCH", "--config=/etc/x.conf --stanza=db1 stanza-upgrade"):
        stanza.main(job)
    assert commands(job) == ["stanza-create"]
    (tmp_path / "state/request.json").write_text('{"upgrade": true}', "utf-8")
    stanza.main(job)
    assert commands(job)[1:] == ["stanza-create", "stanza-upgrade", "check"]


@pytest.mark.parametrize("recorded", ["", "s3:backups/chat"])
def test_stanza_is_not_created_again_where_the_node_has_seen_its_backups(tmp_path, recorded):
    job = Job(tmp_path, Repository("db1"))
    job.update_state(lambda _state: JobState(repository=recorded, backups=[BaseBackup("F", "full", 1, 1, "0/1", 9)]))
    with raises(NotReachable, "BACKUP_REPOSITORY_LOST"):
        stanza.main(job)
    assert commands(job) == []


def test_stanza_is_created_in_another_location(tmp_path):
    job = Job(tmp_path, Repository("db1"))
    job.update_state(lambda _state: JobState(repository="s3:old", backups=[BaseBackup("F", "full", 1, 1, "0/1", 9)]))
    stanza.main(job)
    assert "stanza-create" in commands(job)


# -- Backup


@pytest.mark.parametrize(("operation", "kind"), [("full", "full"), ("differential", "diff")])
def test_backup_job_runs_pgbackrest_and_records_success(tmp_path, operation, kind):
    job = Job(tmp_path, Repository("db1", stanza_of("db1", FULL)), operation)
    found = take.main(job)
    assert job.pgbackrest.calls[0] == ("backup", f"--type={kind}", "--no-expire-auto")
    assert found.name == FULL["label"] and found.message == Message("BACKUP_CREATE", "db1", 22, "20261128-120000F")
    assert job.load_state().backup.ok is True


def test_backup_result_warns_if_the_coordinator_was_unreachable(tmp_path, monkeypatch):
    monkeypatch.setattr(
        nodes, "hold_cluster_backup_lock", lambda _job: contextlib.nullcontext("the coordinator did not answer")
    )
    found = take.main(Job(tmp_path, Repository("db1", stanza_of("db1", FULL))))
    assert found.message == Message("BACKUP_CREATE", "the coordinator did not answer")


@pytest.mark.parametrize("error", [UNREACHABLE, BackupFailed("the repository is full")])
def test_failed_backup_keeps_the_record_of_the_last_successful_backup(tmp_path, error):
    job = Job(tmp_path, Repository("db1", stanza_of("db1", FULL)))
    take.main(job)
    job.pgbackrest.fails["backup"] = error
    with pytest.raises(type(error)):
        take.main(job)
    facts = job.load_state()
    assert (facts.backup.ok, facts.reachable) == (False, error is not UNREACHABLE) and facts.backup_seconds is not None
    assert [each.label for each in facts.backups] == [FULL["label"]]


def test_new_backup_is_not_reported_under_the_label_of_an_older_backup_if_pgbackrest_info_fails(tmp_path, monkeypatch):
    job = Job(tmp_path, Repository("db1", stanza_of("db1", FULL)), coordinates=False)
    take.main(job)
    monkeypatch.setattr(retention, "expire_old_backups", lambda _job: job.pgbackrest.fails.update(info=UNREACHABLE))
    found = take.main(job)
    assert found.name == "" and FULL["label"] not in str(found.message)


def test_page_checksum_errors_fail_the_backup(tmp_path):
    job = Job(tmp_path, Repository("db1", stanza_of("db1", {**FULL, "error": True})))
    with raises(Damaged, "BACKUP_PAGE_CHECKSUM_ERRORS", "20261128-120000F"):
        take.main(job)
    assert job.load_state().backup.ok is False


# -- Hourly check


def test_successful_wal_archiving_check_is_recorded_in_the_job_state(tmp_path):
    job = Job(tmp_path, Repository("db1", stanza_of("db1", FULL)), "check")
    job.update_state(lambda _state: JobState(reachable=False))
    assert check.main(job).message == Message("BACKUP_WAL_ARCHIVING_OK", "db1", "s3:backups/chat")
    facts = job.load_state()
    assert commands(job) == ["check"] and (facts.check.ok, facts.reachable) == (True, True)


def test_archiving_check_takes_a_full_backup_if_none_exists(tmp_path):
    job = Job(tmp_path, Repository("db1", stanza_of("db1", code=2)), "check")
    check.main(job)
    assert job.pgbackrest.calls == [("check",), ("backup", "--type=full", "--no-expire-auto")]
    assert job.load_state().backup.at and job.load_state().backup.ok


def test_wal_archiving_check_takes_no_full_backup_if_a_concurrent_job_just_took_one(tmp_path, monkeypatch):
    job = Job(tmp_path, Repository("db1", stanza_of("db1", code=2)), "check")

    @contextlib.contextmanager
    def locked(*_words, **_more):
        job.pgbackrest.found = [stanza_of("db1", LATER)]
        yield

    monkeypatch.setattr(job, "locked", locked)
    check.main(job)
    assert commands(job) == ["check"]


@pytest.mark.parametrize("error", [UNREACHABLE, failure(82)])
def test_failed_wal_archiving_check_is_recorded_in_the_job_state(tmp_path, error):
    job = Job(tmp_path, Repository("db1", stanza_of("db1", FULL), check=error), "check")
    with pytest.raises(BackupFailed):
        check.main(job)
    facts = job.load_state()
    assert (facts.check.ok, facts.reachable) == (False, error is not UNREACHABLE)


@pytest.mark.parametrize(("point_at", "full", "differential"), [(1, 3, 5), (2, 3, 4), (3, 2, 3), (5, 1, 2)])
def test_retention_keeps_the_base_backup_that_a_retained_restore_point_needs(point_at, full, differential):
    kinds = ("full", "diff", "full", "full", "diff")
    backups = [BaseBackup(str(at), kind, at, 1, f"0/{at}", 9) for at, kind in enumerate(kinds, 1)]
    point = RestorePoint(
        "a", point_at, "db1", {"0": WalPosition("db1", 1, f"0/{point_at}"), "1": WalPosition("db2", 1, "0/1")}
    )
    options = retention.build_retention_options(Retention(1, 2), backups, [point], "db1")
    assert options == [f"--repo1-retention-full={full}", f"--repo1-retention-diff={differential}"]
