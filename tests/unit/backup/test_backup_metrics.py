"""Redis backup metrics and schedule intervals."""

import contextlib
import re
import subprocess
import sys
import time
import types
from pathlib import Path

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup import metrics as calendars
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import NotReachable
from ansible_collections.cistern.core.plugins.module_utils.backup.redis import metrics, rdb, samples, take
from ansible_collections.cistern.core.plugins.module_utils.redis.job_instance import Election
from messages import Message
from promtool import check_metrics

NOON = 1795867200  # 2026-11-28 12:00 UTC
NEWEST = {"id": "2", "at": NOON, "keys": 70, "bytes": 900, "verified": 0, "kept": False}
OLDER = {"id": "1", "at": NOON - 3600, "keys": 60, "bytes": 800, "verified": NOON - 60.0, "kept": False}
RUN = {"ok": True, "at": NOON, "seconds": 2.5, "took": True, "worst": 0.25, "reachable": True}
PERIODS = {"period_seconds": 3600.0, "verify_period_seconds": 604800.0}


def reported(facts, periods=PERIODS):
    """Return {name: value} of the metrics, and check their TYPE and HELP lines."""
    lines = metrics.format_metrics("cache", facts, periods).splitlines()
    values = {}
    for meaning, kind, line in zip(lines[::3], lines[1::3], lines[2::3]):
        name, value = re.fullmatch(r'cistern_redis_backup_(\w+)\{deployment="cache"\} (\S+)', line).groups()
        assert meaning == f"# HELP cistern_redis_backup_{name} {metrics.METRICS[name]}"
        assert kind == f"# TYPE cistern_redis_backup_{name} gauge"
        values[name] = float(value)
    return values


def test_every_defined_backup_metric_is_exported():
    facts = {"run": RUN, "verify": {"ok": True, "at": NOON - 120}, "snapshots": [NEWEST, OLDER]}
    found = reported(facts)
    assert set(found) == set(metrics.METRICS)
    check_metrics(metrics.format_metrics("cache", facts, PERIODS))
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
        ({"run": {**RUN, "ok": False}}, "run_success", 0),
        ({"run": {**RUN, "reachable": False}}, "repository_reachable", 0),
        ({"run": {**RUN, "took": False}}, "duration_seconds", None),
        ({"verify": {"ok": False, "at": NOON}}, "verify_success", 0),
        # A failed verification does not update the timestamp.
        ({"verify": {"ok": False, "at": NOON}}, "verified_timestamp_seconds", NOON - 60),
        # An append-only repository cannot store the tag.
        ({"verify": {"ok": True, "at": NOON}}, "verified_timestamp_seconds", NOON),
        ({"snapshots": [NEWEST, OLDER, {**OLDER, "keys": 50}]}, "previous_keys", 60),
        ({"snapshots": [NEWEST, OLDER, {**OLDER, "keys": 50}]}, "snapshots", 3),
        ({"snapshots": [NEWEST]}, "previous_keys", None),
        # a snapshot without tags
        ({"snapshots": [{"id": "2", "at": NOON}]}, "keys", None),
        ({"snapshots": [{"id": "2", "at": NOON}]}, "timestamp_seconds", NOON),
    ],
)
def test_backup_metrics_reflect_the_saved_job_state(change, name, value):
    assert reported({"run": RUN, "snapshots": [NEWEST, OLDER], **change}).get(name) == value


# -- Job results


class Job(types.SimpleNamespace):
    """A fake job. `found` is the list of snapshots, or an exception to raise."""

    def __init__(self, directory, found=(), file=""):
        config = {"deployment": "cache", "series": "cache", "host": "redis2", "sentinels": False}
        super().__init__(**config, schedule="hourly", verify="weekly", metrics=file, facts={}, found=found, cleaned=0)
        self.aof, self.operation, self.has_slots = {}, "take", False
        self.restic = types.SimpleNamespace(snapshots=self.snapshots)
        self.path = lambda *names: str(directory.joinpath(*names))
        self.locked = contextlib.nullcontext

    def snapshots(self, series):
        assert series == "cache"
        if isinstance(self.found, Exception):
            raise self.found
        return self.found

    def load_state(self):
        return self.facts

    def update_state(self, **facts):
        self.facts = {**self.facts, **facts}

    def clean(self):
        self.cleaned += 1


def test_backup_saves_job_state_and_writes_metrics_file(tmp_path, monkeypatch):
    monkeypatch.setattr(metrics, "compute_longest_schedule_interval", {"hourly": 3600.0, "weekly": 604800.0}.get)
    taken = {"short_id": "2", "time": "2026-11-28T12:00:00Z", "tags": ["redis", "keys=70"]}
    file = tmp_path / "backup.prom"
    job = Job(tmp_path, [taken], str(file))
    assert metrics.record_job_results(job, run=RUN, verify={"ok": True, "at": NOON})["keys"] == 70
    assert 'cistern_redis_backup_period_seconds{deployment="cache"} 3600.0\n' in file.read_text("utf-8")
    assert file.stat().st_mode & 0o777 == 0o644 and job.facts["run"] == RUN
    # If the repository is unreachable, the last known backups are reported.
    job.found = NotReachable("away")
    assert metrics.record_job_results(job, run={"ok": False, "at": NOON + 9})["keys"] == 70
    assert job.facts["run"] == {**RUN, "ok": False, "at": NOON + 9, "reachable": False}
    assert job.facts["verify"] == {"ok": True, "at": NOON}
    assert 'repository_reachable{deployment="cache"} 0' in file.read_text("utf-8")


@pytest.mark.parametrize("missing", ["library", "directory"])
def test_backup_succeeds_if_metrics_cannot_be_written(missing, tmp_path, monkeypatch, capsys):
    file = tmp_path / ("backup.prom" if missing == "library" else "missing/backup.prom")
    if missing == "library":
        monkeypatch.setitem(sys.modules, "prometheus_client", None)
    job = Job(tmp_path, [{"short_id": "2", "time": "2026-11-28T12:00:00Z", "tags": ["redis", "keys=70"]}], str(file))
    assert metrics.record_job_results(job, run=RUN)["keys"] == 70 and not file.exists()
    assert capsys.readouterr().err == Message("BACKUP_METRICS_NOT_WRITTEN", str(file))


def test_backup_saves_job_state_if_metrics_are_disabled(tmp_path):
    job = Job(tmp_path)
    assert metrics.record_job_results(job, run=RUN) is None
    assert job.facts == {"run": RUN, "verify": {}, "snapshots": []} and list(tmp_path.iterdir()) == []


def test_backup_metrics_report_the_highest_redis_latency_during_the_backup(tmp_path, monkeypatch):
    answers = {"persistence": {}, "memory": {"used_memory": 9}, "keyspace": {"db0": {"keys": 1}}}
    runs = []
    monkeypatch.setattr(take, "_elect_backup_source", lambda _job: Election(True, "replica", "redis2 is a replica"))
    monkeypatch.setattr(
        take, "make_database_connector", lambda _job: lambda _number: types.SimpleNamespace(info=answers.get)
    )
    monkeypatch.setattr(rdb, "download_rdb", lambda *_: {"mean": 0.1, "worst": 0.25})
    monkeypatch.setattr(rdb, "require_free_space", lambda *_: None)
    monkeypatch.setattr(samples, "sample_keys", lambda *_: {})
    monkeypatch.setattr(take, "write_manifest", lambda *_, **more: {"keys": 1, "role": "replica", "bytes": 9, **more})
    monkeypatch.setattr(take, "upload_snapshot", lambda *_: "4e00c3e738f4")
    monkeypatch.setattr(take, "_apply_retention", lambda _job: None)
    monkeypatch.setattr(metrics, "record_job_results", lambda _job, run: runs.append(run))
    job = Job(tmp_path)
    assert take.main(job)["text"] == Message("BACKUP_CREATE", 1, "redis2", "replica", 9) and job.cleaned == 1
    assert [runs[0][name] for name in ("ok", "took", "worst", "reachable")] == [True, True, 0.25, True]
    assert not (tmp_path / "copy").exists()
    # An instance that is not elected keeps its last measurement.
    monkeypatch.setattr(take, "_elect_backup_source", lambda _job: Election(False, "primary", "not elected"))
    assert take.main(job)["text"] == Message("BACKUP_SKIPPED", "not elected") and "worst" not in runs[1]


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


@pytest.mark.skipif(not Path(calendars.CALENDAR).exists(), reason="systemd-analyze is not installed")
@pytest.mark.parametrize(
    ("calendar", "seconds"),
    [
        ("hourly", 3600),
        ("*:0/15", 900),
        ("weekly", 7 * 86400),
        ("Mon..Fri 04:00", 3 * 86400),
        ("Mon..Fri *:0/15", 2 * 86400 + 900),
        ("2020-01-01", None),
        ("houly", None),
        ("", None),
    ],
)
def test_parses_real_systemd_analyze_output(calendar, seconds):
    assert calendars.compute_longest_schedule_interval(calendar) == seconds
