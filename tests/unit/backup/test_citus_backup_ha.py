"""Backup jobs on the members of a group with high availability."""

import contextlib
import functools
import json
from unittest import mock

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.citus import (
    check,
    metrics,
    nodes,
    point,
    retention,
    stanza,
    take,
    verify,
)
from ansible_collections.cistern.core.plugins.module_utils.backup.citus.job import JobState, Outcome
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed, NoRepository
from ansible_collections.cistern.core.plugins.module_utils.citus import coverage
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.points import WalPosition
from ansible_collections.cistern.core.plugins.module_utils.citus.state import Metadata
from fake_backup_job import Job, answer_wal_queries
from fake_session import FakeSession
from messages import raises
from pgbackrest_fakes import Repository, make_backup, make_stanza

GROUPS = [
    {"host": "db", "address": "db", "port": 5432, "group": number, "stanza": f"chat-group{number}"} for number in (0, 1)
]


def make_job(directory, repository=None, **settings):
    (directory / "data").mkdir()
    return Job(directory, repository or Repository("db1"), ha=True, nodes=GROUPS, **settings)


@pytest.mark.parametrize("operation", [stanza, take, check, point, verify])
def test_standby_skips_backup_jobs_and_deletes_the_results_it_recorded_while_it_was_primary(tmp_path, operation):
    job = make_job(tmp_path, metrics=str(tmp_path / "backup.prom"))
    outdated = [tmp_path / "backup.prom", tmp_path / "data" / retention.REQUIRED_POINTS]
    for path in (*outdated, tmp_path / "data/standby.signal"):
        path.touch()
    job.update_state(lambda _state: JobState(backup=Outcome(False), reserved_names=["used"]))
    assert operation.main(job).is_skipped and job.pgbackrest.calls == []
    assert not any(path.exists() for path in outdated)
    assert job.load_state() == JobState(reserved_names=["used"], was_standby=True)


def test_node_whose_postgresql_cannot_be_queried_skips_the_backup_and_keeps_its_metrics_file(tmp_path):
    def refuse():
        raise BackupFailed("[BACKUP_QUERY_FAILED] down")

    job = make_job(tmp_path, metrics=str(tmp_path / "backup.prom"))
    (tmp_path / "backup.prom").touch()
    job.database = refuse
    assert take.main(job).is_skipped and (tmp_path / "backup.prom").exists()


@pytest.mark.parametrize(
    ("has_stanza", "timeline", "commands"),
    [(True, 1, ["check"]), (True, 2, ["check", "backup"]), (False, 1, ["check", "stanza-create", "check", "backup"])],
)
def test_archiving_check_creates_a_missing_stanza_and_takes_a_backup_on_each_new_timeline(
    tmp_path, monkeypatch, has_stanza, timeline, commands
):
    session = FakeSession(functools.partial(answer_wal_queries, timeline=timeline))
    monkeypatch.setattr(nodes, "hold_cluster_backup_lock", lambda _job: contextlib.nullcontext())
    monkeypatch.setattr(retention, "_read_restore_points_to_keep", lambda _job: [])
    job = make_job(tmp_path, operation="check", session=session)
    job.pgbackrest.found = [make_stanza("db1", make_backup("20261128-120000F"))] if has_stanza else []
    job.pgbackrest.fails = {} if has_stanza else {"check": NoRepository("no stanza")}
    check.main(job)
    assert [call[0] for call in job.pgbackrest.calls] == commands


def test_promoted_coordinator_reports_the_restore_points_created_by_the_previous_coordinator(tmp_path):
    job = make_job(tmp_path)
    backup = {**make_backup("20261128-120000F"), "annotation": {"point.noon": '{"at": 77, "nodes": {}}'}}
    job.pgbackrest.found = [make_stanza("db1", backup)]
    metrics.record_result(job, lambda state: state)
    assert job.load_state().point_created_at == 77


@pytest.mark.parametrize("later", ["00000002", "00000003"])
def test_restore_point_records_each_citus_group_and_fails_if_a_failover_interrupts_its_creation(tmp_path, later):
    timelines = iter(["00000002", later])

    def answer(statement, parameters):
        if "extversion" in statement:
            return "13.2-1"
        command, value = parameters[0] if parameters else "", ""
        if point.POSITION_QUERY in command:
            value = {"timeline": next(timelines), "lsn": "0/1", "history": ""}
        elif nodes.HOLDERS_QUERY in command:
            value = []
        elif point.SIZES_QUERY in command:
            value = {"bytes": 0, "shards": 0}
        elif point.SWITCH_WAL_QUERY in command:
            value = {"segment": "000000020000000000000000", "lsn": "0/9"}
        reply = {"port": 5432, "success": True, "result": json.dumps(value)}
        return [{"address": f"10.9.9.{group}", "group": group, **reply} for group in (0, 1)]

    with raises(BackupFailed, "BACKUP_POINT_INTERRUPTED") if later != "00000002" else contextlib.nullcontext():
        record = point.create_restore_point(make_job(tmp_path).config, FakeSession(answer), "noon")
        assert record.nodes == {group: WalPosition(f"chat-group{group}", 2, "0/1", end="0/9") for group in "01"}


@pytest.mark.parametrize("was_standby", [False, True])
def test_coordinator_without_a_restore_point_needs_a_backup_unless_it_was_promoted(tmp_path, was_standby):
    job, config = make_job(tmp_path), tmp_path / "installed.json"
    config.write_text(json.dumps({"shown": "/backup", "nodes": GROUPS}))
    if was_standby:
        (tmp_path / "data/standby.signal").touch()
        stanza.main(job)
    stanzas = [each["stanza"] for each in GROUPS]
    spec = coverage.CoverageSpec("/backup", stanzas, str(config), job.path("facts.json"))
    assert coverage.is_backup_due(spec, Metadata(nodes=[mock.Mock(group=0)])) is not was_standby
