"""Redis backup metrics and schedule intervals."""

import re
import subprocess
import sys
import time
import types
from dataclasses import replace

import fake_redis_job
import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup import metrics as calendars
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import Locked, NotReachable
from ansible_collections.cistern.core.plugins.module_utils.backup.redis import metrics, rdb, samples, take
from ansible_collections.cistern.core.plugins.module_utils.backup.redis.job import Run, State, Verification
from ansible_collections.cistern.core.plugins.module_utils.backup.redis.manifest import Latency
from ansible_collections.cistern.core.plugins.module_utils.backup.restic import Snapshot
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.module_utils.redis.job_instance import Selection
from fake_redis_job import MANIFEST, build_backup
from messages import Message
from promtool import check_metrics

NOON = 1795867200  # 2026-11-28 12:00 UTC
NEWEST = build_backup("2", keys=70, bytes=900)
OLDER = build_backup("1", NOON - 3600, keys=60, bytes=800, verified=NOON - 60.0)
RUN = Run(ok=True, at=NOON, seconds=2.5, took=True, latency=0.25, reachable=True)
TAKEN = Snapshot("2", "2026-11-28T12:00:00Z", ["redis", "keys=70"])
PERIODS = {"period_seconds": 3600.0, "verify_period_seconds": 604800.0}


def reported(facts, periods=PERIODS):
    """Return {name: value} of the metrics, and check their TYPE and HELP lines."""
    lines = metrics.format_metrics("cache", State(**facts), *periods.values()).splitlines()
    values = {}
    for meaning, kind, line in zip(lines[::3], lines[1::3], lines[2::3]):
        name, value = re.fullmatch(r'cistern_redis_backup_(\w+)\{deployment="cache"\} (\S+)', line).groups()
        assert meaning == f"# HELP cistern_redis_backup_{name} {metrics.METRICS[name]}"
        assert kind == f"# TYPE cistern_redis_backup_{name} gauge"
        values[name] = float(value)
    return values


def test_every_defined_backup_metric_is_exported():
    facts = {"run": RUN, "verify": Verification(ok=True, at=NOON - 120), "snapshots": [NEWEST, OLDER]}
    found = reported(facts)
    assert set(found) == set(metrics.METRICS)
    check_metrics(metrics.format_metrics("cache", State(**facts), *PERIODS.values()))
    known = {
        "timestamp_seconds": NOON,
        "keys": 70,
        "previous_keys": 60,
        "bytes": 900,
        "snapshots": 2,
        "verified_timestamp_seconds": NOON - 60,
        **PERIODS,
        "run_timestamp_seconds": NOON,
        "run_success": 1,
        "duration_seconds": 2.5,
        "latency_seconds": 0.25,
        "verify_success": 1,
        "repository_reachable": 1,
    }
    assert {name: found[name] for name in known} == known


def test_omits_backup_metrics_without_a_backup():
    found = reported({}, dict.fromkeys(PERIODS))
    gone = {"timestamp_seconds", "keys", "previous_keys", "bytes", "duration_seconds", "latency_seconds"}
    assert not {*gone, *PERIODS, "run_timestamp_seconds"} & set(found)
    assert (found["snapshots"], found["verified_timestamp_seconds"]) == (0, 0)
    assert (found["run_success"], found["verify_success"], found["repository_reachable"]) == (1, 1, 1)


@pytest.mark.parametrize(
    ("change", "name", "value"),
    [
        ({"run": replace(RUN, ok=False)}, "run_success", 0),
        ({"run": replace(RUN, reachable=False)}, "repository_reachable", 0),
        ({"run": replace(RUN, took=False)}, "duration_seconds", None),
        ({"verify": Verification(ok=False, at=NOON)}, "verify_success", 0),
        # A failed verification does not update the timestamp.
        ({"verify": Verification(ok=False, at=NOON)}, "verified_timestamp_seconds", NOON - 60),
        # An append-only repository cannot store the tag.
        ({"verify": Verification(ok=True, at=NOON)}, "verified_timestamp_seconds", NOON),
        ({"snapshots": [NEWEST, OLDER, replace(OLDER, keys=50)]}, "previous_keys", 60),
        ({"snapshots": [NEWEST, OLDER, replace(OLDER, keys=50)]}, "snapshots", 3),
        ({"snapshots": [NEWEST]}, "previous_keys", None),
        # a snapshot without tags
        ({"snapshots": [build_backup("2")]}, "keys", None),
        ({"snapshots": [build_backup("2")]}, "timestamp_seconds", NOON),
    ],
)
def test_backup_metrics_reflect_the_saved_job_state(change, name, value):
    assert reported({"run": RUN, "snapshots": [NEWEST, OLDER], **change}).get(name) == value


# -- Job results


class Job(fake_redis_job.Job):
    """`found` is the list of snapshots, or an exception to raise."""

    def __init__(self, directory, found=(), file=""):
        super().__init__(directory, types.SimpleNamespace(snapshots=self.snapshots), metrics=file)
        self.found = found

    def snapshots(self, series):
        assert series == "cache"
        if isinstance(self.found, Exception):
            raise self.found
        return self.found


def test_backup_saves_job_state_and_writes_metrics_file(tmp_path, monkeypatch):
    monkeypatch.setattr(metrics, "compute_longest_schedule_interval", {"hourly": 3600.0, "weekly": 604800.0}.get)
    file = tmp_path / "backup.prom"
    job = Job(tmp_path, [TAKEN], str(file))
    assert metrics.record_job_results(job, run=RUN, verify=Verification(ok=True, at=NOON)).keys == 70
    assert 'cistern_redis_backup_period_seconds{deployment="cache"} 3600.0\n' in file.read_text("utf-8")
    assert file.stat().st_mode & 0o777 == 0o644 and job.load_state().run == RUN
    # If the repository is unreachable, the last known backups are reported.
    job.found = NotReachable("away")
    assert metrics.record_job_results(job, run=replace(RUN, ok=False, at=NOON + 9)).keys == 70
    assert job.load_state().run == replace(RUN, ok=False, at=NOON + 9, reachable=False)
    assert job.load_state().verify == Verification(ok=True, at=NOON)
    assert 'repository_reachable{deployment="cache"} 0' in file.read_text("utf-8")


def test_locked_repository_counts_as_reachable(tmp_path):
    job = Job(tmp_path, [TAKEN])
    metrics.record_job_results(job, run=RUN)
    job.found = Locked("another member is pruning")
    assert metrics.record_job_results(job, run=RUN).keys == 70
    assert job.load_state().run.reachable


@pytest.mark.parametrize("missing", ["library", "directory"])
def test_backup_succeeds_if_metrics_cannot_be_written(missing, tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(metrics, "compute_longest_schedule_interval", lambda _calendar: 3600.0)
    file = tmp_path / ("backup.prom" if missing == "library" else "missing/backup.prom")
    if missing == "library":
        monkeypatch.setitem(sys.modules, "prometheus_client", None)
    job = Job(tmp_path, [TAKEN], str(file))
    assert metrics.record_job_results(job, run=RUN).keys == 70 and not file.exists()
    assert capsys.readouterr().err == Message("BACKUP_METRICS_NOT_WRITTEN", str(file))


def test_backup_saves_job_state_if_metrics_are_disabled(tmp_path):
    job = Job(tmp_path)
    assert metrics.record_job_results(job, run=RUN) is None
    assert job.load_state() == State(run=RUN) and list(tmp_path.glob("*.prom")) == []


@pytest.fixture
def fake_copy(monkeypatch):
    """Let take.main() store a backup without a server or restic."""
    answers = {"persistence": {}, "memory": {"used_memory": 9}, "keyspace": {"db0": {"keys": 1}}}
    monkeypatch.setattr(take, "_select_backup_source", lambda _job: Selection(True, "replica", "redis2 is a replica"))
    monkeypatch.setattr(Job, "connect", lambda *_: types.SimpleNamespace(info=answers.get))
    monkeypatch.setattr(rdb, "download_rdb", lambda *_: Latency(0.1, 0.25, 1))
    monkeypatch.setattr(rdb, "require_free_space", lambda *_: None)
    monkeypatch.setattr(samples, "sample_keys", lambda *_: {})
    monkeypatch.setattr(
        take, "build_manifest", lambda _job, _client, copy: replace(MANIFEST, keys=1, bytes=9, latency=copy.latency)
    )
    monkeypatch.setattr(take, "upload_snapshot", lambda *_: "4e00c3e738f4")


@pytest.mark.parametrize(("kind", "is_reachable"), [(Locked, True), (NotReachable, False)])
def test_failed_retention_names_the_backup_that_was_stored(kind, is_reachable, fake_copy, tmp_path):
    def refuse(*_words):
        raise kind(Finding("BACKUP_RESTIC_FAILED", "the cause", "The remedy"))

    job = Job(tmp_path, [TAKEN])
    job.restic.call = refuse
    with pytest.raises(kind) as raised:
        take.main(job)
    assert raised.value == Message("BACKUP_RESTIC_FAILED", "4e00c3e7", "the cause", "The remedy")
    assert (job.load_state().run.ok, job.load_state().run.reachable) == (False, is_reachable)


def test_backup_metrics_report_the_highest_redis_latency_during_the_backup(fake_copy, tmp_path, monkeypatch):
    monkeypatch.setattr(take, "_apply_retention", lambda _job: None)
    job = Job(tmp_path)
    assert take.main(job).message == Message("BACKUP_CREATE", 1, "redis2", "replica", 9) and job.cleaned == 1
    run = job.load_state().run
    assert [run.ok, run.took, run.latency, run.reachable] == [True, True, 0.25, True]
    assert not (tmp_path / "copy").exists()
    # An instance that is not elected keeps its last measurement.
    monkeypatch.setattr(take, "_select_backup_source", lambda _job: Selection(False, "primary", "not elected"))
    assert take.main(job).message == Message("BACKUP_SKIPPED", "not elected")
    assert (job.load_state().run.took, job.load_state().run.latency) == (False, 0.25)


# -- Schedule intervals

# systemd 252 (Debian 12) and 257 (Debian 13) in UTC
HOURLY = """\
  Original form: hourly
Normalized form: *-*-* *:00:00
    Next elapse: Sat 2026-11-28 21:00:00 UTC
       From now: 19min left
       Iter. #2: Sat 2026-11-28 22:00:00 UTC
       From now: 1h 19min left
       Iter. #3: Sat 2026-11-28 23:00:00 UTC
       From now: 2h 19min left
"""
WORKDAYS = """\
  Original form: Mon..Fri 04:00
Normalized form: Mon..Fri *-*-* 04:00:00
    Next elapse: Thu 2026-12-03 04:00:00 UTC
       From now: 4 days left
   Iteration #2: Fri 2026-12-04 04:00:00 UTC
       From now: 5 days left
   Iteration #3: Mon 2026-12-07 04:00:00 UTC
       From now: 1 week 1 day left
  Iteration #10: Tue 2026-12-08 04:00:00 UTC
       From now: 1 week 2 days left
"""
NEVER = "  Original form: 2020-01-01\nNormalized form: 2020-01-01 00:00:00\n    Next elapse: never\n"
SPRING = "    Next elapse: Sun 2027-03-28 00:30:00 UTC\n       Iter. #2: Sun 2027-03-28 01:30:00 UTC\n"


@pytest.mark.parametrize(
    ("output", "seconds"),
    [
        (HOURLY, 3600),
        (WORKDAYS, 3 * 86400),
        (NEVER, None),
        (HOURLY.split("       Iter.")[0], None),
        ("", None),
        # The host's time zone skips this hour for daylight saving time.
        (SPRING, 3600),
        (SPRING.replace("00:30", "02:30").replace("01:30", "03:30"), 3600),
    ],
)
def test_backup_interval_metric_is_the_longest_gap_between_timer_runs(monkeypatch, output, seconds):
    def run(words, **options):
        assert (words[:2], words[-1]) == (["/usr/bin/systemd-analyze", "calendar"], "Mon 04:00")
        assert (options["env"]["TZ"], options["env"]["LC_ALL"]) == ("UTC", "C")
        return subprocess.CompletedProcess(words, 0, output, "")

    monkeypatch.setattr(calendars.subprocess, "run", run)
    monkeypatch.setenv("TZ", "Europe/Berlin")
    time.tzset()
    try:
        assert calendars.compute_longest_schedule_interval("Mon 04:00") == seconds
    finally:
        monkeypatch.undo()
        time.tzset()
