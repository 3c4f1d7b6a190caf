"""What the programs of a node do about its place in the repository, its WAL and its backups, and what they report."""

import contextlib

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.citus import check, nodes, retention, stanza, take
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import (
    BackupFailed,
    Damaged,
    NotReachable,
    OtherCluster,
)
from ansible_collections.cistern.core.plugins.module_utils.backup.pgbackrest import LOCKED, Failure
from backup_jobs import Job
from messages import Message, raises
from stanzas import NOON, Repository, backup
from stanzas import stanza as stanza_of

FULL, LATER = backup("20261128-120000F"), backup("20261129-120000F", at=NOON + 86400)
AWAY = NotReachable("the repository does not answer")


def failure(code):
    found = Failure(f"pgbackrest: [0{code}]")
    found.code = code
    return found


@pytest.fixture(autouse=True)
def alone(monkeypatch):
    """No other node is backed up."""
    monkeypatch.setattr(nodes, "alone", lambda _job: contextlib.nullcontext(""))
    monkeypatch.setattr(retention, "_read_required", lambda _job: [])


def commands(job):
    return [call[0] for call in job.pgbackrest.calls]


# -- its place in the repository


def test_a_node_gets_its_place_and_sends_its_wal(tmp_path):
    job = Job(tmp_path, Repository("db1"))
    assert stanza.main(job)["text"] == Message("BACKUP_WAL_ARCHIVING_OK", "s3:backups/chat", "db1")
    assert commands(job) == ["stanza-create", "check"]


@pytest.mark.parametrize(
    ("fails", "text"),
    [
        # archive_mode is not on before that
        ({"check": failure(stanza.NO_ARCHIVE)}, Message("BACKUP_ARCHIVING_NEEDS_RESTART", "db1")),
        # so there is one
        ({"stanza_create": failure(LOCKED)}, Message("BACKUP_WAL_ARCHIVING_OK", "db1")),
    ],
)
def test_what_is_no_failure_of_a_place(tmp_path, fails, text):
    assert stanza.main(Job(tmp_path, Repository("db1", **fails)))["text"] == text


@pytest.mark.parametrize("fails", [{"stanza_create": failure(32)}, {"check": failure(82)}, {"stanza_create": AWAY}])
def test_a_node_without_a_place_fails_and_is_reported(tmp_path, fails):
    job = Job(tmp_path, Repository("db1", **fails))
    with pytest.raises(BackupFailed):
        stanza.main(job)
    facts = job.remembered()
    assert (facts["check"]["ok"], facts["reachable"]) == (False, AWAY not in fails.values())


def test_backups_of_another_cluster_are_no_place_unless_they_were_restored(tmp_path):
    repository = Repository("db1", stanza_create=OtherCluster("it has others"))
    job = Job(tmp_path, repository)
    with raises(BackupFailed, "BACKUP_STANZA_MISMATCH", "--config=/etc/x.conf --stanza=db1 stanza-upgrade"):
        stanza.main(job)
    assert commands(job) == ["stanza-create"]
    (tmp_path / "state/request.json").write_text('{"upgrade": true}', "utf-8")
    stanza.main(job)
    assert commands(job)[1:] == ["stanza-create", "stanza-upgrade", "check"]


# -- a backup


@pytest.mark.parametrize(("verb", "kind"), [("full", "full"), ("differential", "diff"), ("check", "full")])
def test_a_backup_is_taken_and_told(tmp_path, verb, kind):
    job = Job(tmp_path, Repository("db1", stanza_of("db1", FULL)), verb)
    found = take.main(job)
    assert job.pgbackrest.calls[0] == ("backup", f"--type={kind}", "--no-expire-auto")
    assert found["label"] == FULL["label"] and found["text"] == Message("BACKUP_CREATE", "db1", 22, "20261128-120000F")
    assert job.remembered()["run"]["ok"] is True


def test_why_it_did_not_wait_for_others_is_told(tmp_path, monkeypatch):
    monkeypatch.setattr(nodes, "alone", lambda _job: contextlib.nullcontext("the coordinator did not answer"))
    found = take.main(Job(tmp_path, Repository("db1", stanza_of("db1", FULL))))
    assert found["text"] == Message("BACKUP_CREATE", "the coordinator did not answer")


@pytest.mark.parametrize("error", [AWAY, BackupFailed("the repository is full")])
def test_a_backup_that_fails_is_reported_beside_the_last_good_one(tmp_path, error):
    job = Job(tmp_path, Repository("db1", stanza_of("db1", FULL)))
    take.main(job)
    job.pgbackrest.fails["backup"] = error
    with pytest.raises(type(error)):
        take.main(job)
    facts = job.remembered()
    assert (facts["run"]["ok"], facts["reachable"]) == (False, error is not AWAY) and "seconds" in facts["run"]
    assert [each["label"] for each in facts["backups"]] == [FULL["label"]]


def test_a_backup_that_nobody_could_look_at_is_not_taken_for_the_one_before(tmp_path):
    job = Job(tmp_path, Repository("db1", stanza_of("db1", FULL)), coordinates=False)
    take.main(job)
    job.pgbackrest.fails["info"] = AWAY
    found = take.main(job)
    assert found["label"] == "" and FULL["label"] not in found["text"]


def test_pages_with_a_wrong_checksum_are_a_failure(tmp_path):
    job = Job(tmp_path, Repository("db1", stanza_of("db1", {**FULL, "error": True})))
    with raises(Damaged, "BACKUP_PAGE_CHECKSUM_ERRORS", "20261128-120000F"):
        take.main(job)
    assert job.remembered()["run"]["ok"] is False


# -- the check, each hour


def test_wal_that_arrives_is_reported(tmp_path):
    job = Job(tmp_path, Repository("db1", stanza_of("db1", FULL)), "check")
    job.remember(reachable=False)
    assert check.main(job)["text"] == Message("BACKUP_WAL_ARCHIVING_OK", "db1", "s3:backups/chat")
    facts = job.remembered()
    assert commands(job) == ["check"] and (facts["check"]["ok"], facts["reachable"]) == (True, True)


def test_the_first_backup_is_taken_by_the_check(tmp_path):
    job = Job(tmp_path, Repository("db1", stanza_of("db1", code=2)), "check")
    check.main(job)
    assert job.pgbackrest.calls == [("check",), ("backup", "--type=full", "--no-expire-auto")]


def test_a_first_backup_that_was_taken_meanwhile_is_enough(tmp_path, monkeypatch):
    job = Job(tmp_path, Repository("db1", stanza_of("db1", code=2)), "check")

    @contextlib.contextmanager
    def locked(*_words, **_more):
        job.pgbackrest.found = [stanza_of("db1", LATER)]
        yield

    monkeypatch.setattr(job, "locked", locked)
    check.main(job)
    assert commands(job) == ["check"]


@pytest.mark.parametrize("error", [AWAY, failure(82)])
def test_wal_that_does_not_arrive_is_reported(tmp_path, error):
    job = Job(tmp_path, Repository("db1", stanza_of("db1", FULL), check=error), "check")
    with pytest.raises(BackupFailed):
        check.main(job)
    facts = job.remembered()
    assert (facts["check"]["ok"], facts["reachable"]) == (False, error is not AWAY)


@pytest.mark.parametrize(("point_at", "full", "differential"), [(1, 3, 5), (2, 3, 4), (3, 2, 3), (5, 1, 2)])
def test_retention_extends_to_the_backup_of_a_required_point(point_at, full, differential):
    kinds = ("full", "diff", "full", "full", "diff")
    backups = [{"type": kind, "at": at, "timeline": 1, "lsn": f"0/{at}"} for at, kind in enumerate(kinds, 1)]
    point = {"at": point_at, "nodes": {"0": ["db1", 1, f"0/{point_at}", []], "1": ["db2", 1, "0/1", []]}}
    options = retention.retention_options({"full": 1, "differential": 2}, backups, [point], "db1")
    assert options == [f"--repo1-retention-full={full}", f"--repo1-retention-diff={differential}"]
