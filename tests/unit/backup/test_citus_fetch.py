"""Restoring a Citus node into a separate directory, and verifying its backups with a test restore."""

import contextlib
import json
import os
import subprocess
import types
from pathlib import Path

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.citus import fetch, nodes, temporary_postgres, verify
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed, Damaged, NotReachable
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.points import FetchRequest
from ansible_collections.cistern.core.plugins.module_utils.host import records
from fake_backup_job import Job
from fake_session import FakeSession
from messages import Message, raises
from pgbackrest_fakes import NOON, Repository, make_backup, make_stanza

FULL, LATER = make_backup("20261128-120000F"), make_backup("20261129-120000F", at=NOON + 86400, lsn="0/6000100")
COUNTED = {"group": 1, "tables": {"messages": 7, "users": 2}, "missing_shards": []}
POINT = '{"at":1795870000,"nodes":{"1":["db2",1,"%s",[]]}}'


@pytest.fixture
def fake_server(monkeypatch):
    """Fake the temporary server. `counted` is its row count result; `settled` records the addresses it was given."""
    found = types.SimpleNamespace(counted=dict(COUNTED), settled=None)

    class Trial:
        def __init__(self, directory, binaries, work, database):
            assert (binaries, database) == ("/usr/lib/postgresql/15/bin", "chat") and Path(work).name == "trial"
            found.directory = directory

        def __enter__(self):
            return self

        def __exit__(self, *_):
            pass

        def database(self):
            """The backup has no outdated extension."""
            return contextlib.nullcontext(types.SimpleNamespace(fetch_rows=lambda *_: []))

        def inspect_data(self):
            return temporary_postgres.RestoredData(**found.counted)

        def reconfigure_restored_node(self, addresses):
            found.settled = addresses

    monkeypatch.setattr(fetch, "TemporaryServer", Trial)
    return found


def request(tmp_path):
    (tmp_path / "restored").mkdir(exist_ok=True)
    known = {"directory": str(tmp_path / "restored"), "tablespaces": "/x", "point": "noon", "timeline": 2, "group": 1}
    return FetchRequest(**known, label=FULL["label"], addresses={"1": ("10.0.0.2", 5432)})


def test_pgbackrest_restore_targets_the_requested_restore_point(tmp_path, fake_server):
    repository = Repository("db2")
    assert (
        fetch.restore_and_verify(Job(tmp_path, repository), repository, request(tmp_path)).tables == COUNTED["tables"]
    )
    [(command, *options)] = repository.calls
    assert command == "restore" and sorted(options) == [
        f"--pg1-path={tmp_path}/restored",
        "--set=20261128-120000F",
        "--tablespace-map-all=/x",
        "--target-action=promote",
        "--target-timeline=2",
        "--target=noon",
        "--type=name",
    ]
    assert fake_server.settled == {"1": ("10.0.0.2", 5432)}


def test_fetching_a_citus_backup_reports_how_many_tables_and_rows_it_contains(tmp_path, fake_server, monkeypatch):
    job = Job(tmp_path, Repository("db2"))
    (tmp_path / "state/request.json").write_text(json.dumps(records.dump(request(tmp_path))), "utf-8")
    monkeypatch.setattr(fetch, "open_repository", lambda job, _source, _stanza: job.pgbackrest)
    result = fetch.main(job)
    assert (result.message, result.tables) == (Message("RESTORE_FETCH", "noon", [2, 9]), COUNTED["tables"])


@pytest.mark.parametrize(
    ("counted", "why"),
    [
        ({"group": 2}, ("RESTORE_WRONG_NODE_GROUP", [2, 1])),
        ({"missing_shards": ["messages_102008", "messages_102009"]}, ("BACKUP_SHARDS_MISSING", 2, "messages_102008")),
    ],
)
def test_restore_rejects_a_backup_that_belongs_to_another_citus_node_or_lacks_shards(
    tmp_path, fake_server, counted, why
):
    fake_server.counted.update(counted)
    with raises(BackupFailed, *why):
        fetch.restore_and_verify(Job(tmp_path, Repository("db2")), Repository("db2"), request(tmp_path))
    assert fake_server.settled is None


@pytest.mark.parametrize(
    ("files", "resumes"),
    [
        ([], False),
        (["PG_VERSION", "postmaster.pid"], True),
        (["backup.manifest", "base/1"], True),
        # Killed before writing either file. pgBackRest would reject the non-empty directory.
        (["backup.manifest.pgbackrest.tmp", "base/1"], False),
    ],
)
def test_interrupted_restore_resumes_or_starts_over(tmp_path, fake_server, files, resumes):
    for name in files:
        path = tmp_path / "restored" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("", "utf-8")
    repository = Repository("db2")
    fetch.restore_and_verify(Job(tmp_path, repository), repository, request(tmp_path))
    assert ("--delta" in repository.calls[0]) is resumes
    # The temporary server was killed together with the job.
    assert "postmaster.pid" not in os.listdir(tmp_path / "restored")
    assert resumes or os.listdir(tmp_path / "restored") == []


# -- Verification


@pytest.fixture
def run_verify(tmp_path, fake_server, monkeypatch):
    """Return a function (points, backups, free, **fails) that verifies db2 and returns (message, restore call)."""
    (tmp_path / "data").mkdir()
    monkeypatch.setattr(nodes, "hold_cluster_backup_lock", lambda _job: contextlib.nullcontext())

    def run(points=(), backups=(FULL, LATER), free=1 << 40, **fails):
        monkeypatch.setattr(verify.fs, "read_free_bytes", lambda _path: free)
        noted = {f"point.{name}": POINT % lsn for name, lsn in points}
        repository = Repository(
            "db2", make_stanza("db1", {**FULL, "annotation": noted}), make_stanza("db2", *backups), **fails
        )
        run.job = Job(tmp_path, repository, "verify")
        try:
            text = str(verify.main(run.job).message)
        finally:
            assert [path.name for path in tmp_path.iterdir() if "verify" in path.name] == []
        return text, repository.calls[0]

    return run


def test_backup_verification_restores_the_newest_backup_that_precedes_the_restore_point(run_verify):
    text, words = run_verify([("noon", "0/4000000")])
    assert text == Message("BACKUP_VERIFY", "20261128-120000F", "noon", [2, 9])
    assert {"--target=noon", "--set=20261128-120000F", "--target-timeline=current"} <= set(words)
    assert (state := run_verify.job.load_state()).verify.ok is True and state.verified_at == state.verify.at


def test_verification_without_a_restore_point_recovers_to_the_end_of_the_backup(run_verify):
    text, words = run_verify()
    assert text == Message("BACKUP_VERIFY", "20261129-120000F") and "noon" not in text and "--type=immediate" in words


@pytest.mark.parametrize(
    ("options", "why"),
    [({"backups": ()}, ["BACKUP_REPOSITORY_EMPTY"]), ({"free": 1 << 30}, ["BACKUP_NO_SPACE", 1024, "citus_backup"])],
)
def test_verification_fails_without_backup_or_disk_space(run_verify, options, why):
    with raises(BackupFailed, *why):
        run_verify(**options)


@pytest.mark.parametrize(
    ("error", "is_ok"), [(Damaged("the repository is damaged"), False), (NotReachable("it is away"), True)]
)
def test_unreachable_repository_is_not_reported_as_corruption(run_verify, error, is_ok):
    with pytest.raises(type(error)):
        run_verify(restore=error)
    facts = run_verify.job.load_state()
    assert (facts.verify.ok, facts.reachable) == (is_ok, not is_ok)


# -- The temporary server


@pytest.mark.parametrize(
    ("log", "why"),
    [
        (
            "LOG:  starting\nFATAL:  recovery ended before configured recovery target was reached\n",
            Message("RESTORE_WAL_INCOMPLETE"),
        ),
        (
            'FATAL:  could not open file "x"\nFATAL:  the database system is starting up\n',
            Message("RESTORE_TEMPORARY_SERVER_FAILED", 'could not open file "x"'),
        ),
        ("", Message("RESTORE_TEMPORARY_SERVER_FAILED")),
    ],
)
def test_reports_why_the_temporary_postgresql_server_exited(tmp_path, log, why):
    (tmp_path / "log").write_text(log, "utf-8")
    assert temporary_postgres._describe_server_exit(tmp_path / "log") == why


def test_temporary_postgresql_server_uses_the_limits_recorded_in_pg_control(monkeypatch):
    shown = (
        "max_connections setting:              910\nmax_prepared_xacts setting:   400\nwal_level setting:  logical\n"
    )
    monkeypatch.setattr(
        temporary_postgres.subprocess, "run", lambda words, **_: subprocess.CompletedProcess(words, 0, shown, "")
    )
    assert temporary_postgres._read_max_settings_from_controldata("/bin", "/data") == {
        "max_connections": "910",
        "max_prepared_transactions": "400",
    }


def test_counts_shards_by_table_and_detects_missing_shards(monkeypatch, tmp_path):
    shards = [{"id": number, "table": "messages", "is_local": number != 104} for number in (101, 102, 103, 104)]
    tables = [
        {"name": "messages_101", "relname": "messages_101", "is_countable": True},
        # A columnar or partitioned shard exists but is not counted.
        {"name": "messages_102", "relname": "messages_102", "is_countable": False},
        {"name": "notes_2026", "relname": "notes_2026", "is_countable": True},
    ]
    rows = {temporary_postgres.SHARDS: shards, temporary_postgres.TABLES: tables}
    session = FakeSession(lambda query, _parameters: 5 if query.startswith("COPY") else rows.get(query, 1))
    monkeypatch.setattr(temporary_postgres.client, "connect", lambda _where: session)
    found = temporary_postgres.TemporaryServer(str(tmp_path), "/bin", str(tmp_path), "chat").inspect_data()
    assert found == temporary_postgres.RestoredData(1, {"messages": 5, "notes_2026": 5}, ["messages_103"])
