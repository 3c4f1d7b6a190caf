"""The backup entry point, job state and results, and the redis_backup module."""

import dataclasses
import json
import shutil
import subprocess
import sys
import types
from pathlib import Path

import fake_module
import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup import job as jobs
from ansible_collections.cistern.core.plugins.module_utils.backup import main as program
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed, NotReachable
from ansible_collections.cistern.core.plugins.module_utils.backup.redis.job import WORK_DIRS, Job, Run, State
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.module_utils.host.programs import JobResult
from ansible_collections.cistern.core.plugins.module_utils.redis.backups import ListRequest, Source, TakeResult
from ansible_collections.cistern.core.plugins.modules import redis_backup
from ansible_collections.cistern.core.plugins.plugin_utils.model.base import build_python_package_file_specs
from fake_redis_job import CONFIG, build_backup
from messages import Message, raises

NOON = 1795867200  # 2026-11-28 12:00 UTC


# -- Entry point


def test_backup_job_files_can_be_imported_without_database_drivers(tmp_path):
    """Import only the files that are copied to a host."""
    for file in build_python_package_file_specs(str(tmp_path / "cistern"), "backup"):
        Path(file.path).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(file.source, file.path)
    loaded = (
        "import importlib, sys; sys.modules.update(redis=None, psycopg2=None, prometheus_client=None); "
        "from cistern.backup import main; "
        "[print(importlib.import_module(f'cistern.backup.{server}.{name}').main.__name__)"
        " for server, operations in main.OPERATIONS.items() for name in operations.values()]"
    )
    found = subprocess.run([sys.executable, "-c", loaded], cwd=tmp_path, capture_output=True, text=True, check=False)
    assert found.stdout.split() == ["main"] * sum(map(len, program.OPERATIONS.values())), found.stderr


@pytest.mark.parametrize("words", [[], ["redis"], ["redis", "destroy"], ["citus", "take"], ["take"]])
def test_unknown_backup_operation_prints_usage(monkeypatch, words):
    monkeypatch.setattr(sys, "argv", ["cistern.backup.main", *words])
    with pytest.raises(SystemExit, match=r"cistern.backup.main redis init\|take\|.* citus stanza\|full"):
        program.main()


# -- Jobs


@pytest.fixture
def unit(tmp_path, monkeypatch):
    """Create a unit's credentials and state directories, and set systemd's environment variables."""
    directories = {name: tmp_path / name for name in ("credentials", "state")}
    for directory in directories.values():
        directory.mkdir()
    where = {"repository": "/srv/backup", "environment": {}, "known_hosts": "vault ssh-ed25519 AAAA"}
    (directories["credentials"] / "repository.json").write_text(json.dumps(where), encoding="utf-8")
    text = f"# Written by Cistern from redis_backup.\n{json.dumps(records.dump(CONFIG), indent=4)}\n"
    (directories["credentials"] / "job.json").write_text(text, encoding="utf-8")
    monkeypatch.setenv("CREDENTIALS_DIRECTORY", str(directories["credentials"]))
    monkeypatch.setenv("STATE_DIRECTORY", str(directories["state"]))
    monkeypatch.setenv("INVOCATION_ID", "0123")
    # The test is not a systemd unit, so other processes remain in its cgroup.
    monkeypatch.setattr(jobs, "CHILD_EXIT_TIMEOUT_SECONDS", 0)
    return types.SimpleNamespace(**directories)


def test_backup_job_loads_its_settings_from_a_file_with_a_header_comment(unit):
    job = jobs.load_job(Job)
    assert (job.config.deployment, job.config.keep, job.restic.repository) == ("cache", {"daily": 7}, "/srv/backup")
    assert (unit.state / "known_hosts").read_text("utf-8") == "vault ssh-ed25519 AAAA\n"
    with pytest.raises(AttributeError, match="shedule"):
        _ = job.config.shedule


def test_backup_job_state_is_merged_and_a_corrupt_state_file_is_ignored(unit):
    job = jobs.load_job(Job)
    assert job.load_state() == State()
    job.update_state(lambda _state: State("/srv/backup", Run(at=1)))
    job.update_state(lambda state: dataclasses.replace(state, run=Run(ok=False)))
    assert jobs.load_job(Job).load_state() == State("/srv/backup", Run(ok=False))
    (unit.state / "facts.json").write_text('{"run"', encoding="utf-8")
    assert job.load_state() == State()


def test_cleanup_after_a_killed_backup_removes_work_files_and_unlocks_restic(unit, monkeypatch):
    job, called = jobs.load_job(Job), []
    monkeypatch.setattr(job.restic, "call", lambda *words, **_options: called.append(words))
    for name in (*WORK_DIRS, "cache"):
        (unit.state / name).mkdir()
        (unit.state / name / "file").write_text("", encoding="utf-8")
    job.clean()
    assert {"copy", "verify"} <= set(WORK_DIRS) and called == [("unlock",)]
    assert {path.name for path in unit.state.iterdir() if path.is_dir()} == {"cache"}


def test_concurrent_backup_job_times_out_waiting_for_the_lock(unit, monkeypatch):
    monkeypatch.setattr(jobs, "LOCK_SECONDS", 0)
    waited = []
    monkeypatch.setattr(jobs.time, "sleep", waited.append)
    job = jobs.load_job(Job)
    with job.locked(), raises(BackupFailed, "BACKUP_LOCK_TIMEOUT"), job.locked():
        pass
    with job.locked():
        assert len(waited) <= 1


def test_backup_job_reads_its_parameters_from_request_json_and_then_deletes_the_file(unit):
    job = jobs.load_job(Job)
    (unit.state / "request.json").write_text('{"backup": "latest"}', encoding="utf-8")
    assert job.request(ListRequest) == ListRequest("latest") and job.request(ListRequest) is None
    assert not (unit.state / "request.json").exists()


def test_backup_job_result_includes_the_request_id(unit):
    (unit.state / "request.json").write_text('{"backup": "latest", "id": "4711"}', encoding="utf-8")
    job = jobs.load_job(Job)
    assert job.request(ListRequest) == ListRequest("latest")
    job.operation = "list"
    job.write_result(JobResult(Finding("BACKUP_LIST", "done")), ok=True)
    assert read_result(unit, "list")["asked"] == "4711"


def test_credentials_for_restoring_from_another_repository_are_private_files_deleted_after_use(unit):
    job = jobs.load_job(Job)
    assert job.open_source_repository(ListRequest()) == (job.restic, "cache")
    source = Source("sftp:vault:/srv/other", "geheim", known_hosts="vault A", ssh_key="geheim-key")
    with job.locked():
        restic, series = job.open_source_repository(ListRequest(source=source, series="other"))
        files = {path.name: path for path in (unit.state / "source").iterdir()}
        assert (restic.repository, series) == ("sftp:vault:/srv/other", "other")
        assert {name: path.read_text("utf-8") for name, path in files.items()} == {
            "repository.password": "geheim",
            "ssh.key": "geheim-key",
            "known_hosts": "vault A\n",
        }
        assert {path.stat().st_mode & 0o777 for path in files.values()} == {0o600}
        assert (unit.state / "source").stat().st_mode & 0o777 == 0o700
    assert not (unit.state / "source").exists()


def read_result(unit, operation):
    return json.loads((unit.state / f"{operation}.json").read_text("utf-8"))


def test_backup_job_writes_a_private_result_file(unit, capsys):
    jobs.run_operation_and_write_result(
        "take",
        lambda job: TakeResult(Finding("BACKUP_CREATE", "7 keys"), None, True, build_backup(job.config.host)),
        Job,
    )
    assert capsys.readouterr().out == "[BACKUP_CREATE] cache: 7 keys\n"
    found = read_result(unit, "take")
    assert found.pop("at") > NOON
    result = records.dump(TakeResult(Finding("BACKUP_CREATE", "7 keys"), None, True, build_backup("redis2")))
    result |= {"text": "[BACKUP_CREATE] 7 keys", "unreachable": False}
    assert found == {"invocation": "0123", "asked": "", "has_sought_request": False, "ok": True, **result}
    assert (unit.state / "take.json").stat().st_mode & 0o777 == 0o600


@pytest.mark.parametrize(
    ("error", "unreachable"),
    [(BackupFailed("it is full"), False), (NotReachable("it is away"), True), (OSError("no disk"), False)],
)
def test_failed_backup_job_exits_with_a_one_line_message(unit, error, unreachable):
    def fail(_job):
        raise error

    with pytest.raises(SystemExit) as ended:
        jobs.run_operation_and_write_result("verify", fail, Job)
    assert ended.value.code == Message("BACKUP_FAILED", "cache", "verify", error)
    found = read_result(unit, "verify")
    assert (found["ok"], found["text"], found["unreachable"]) == (False, Message("BACKUP_FAILED", error), unreachable)


# -- The redis_backup module


@pytest.fixture
def run_module(monkeypatch, tmp_path):
    """Return a function (start, check_mode) that runs the module and returns its result. `start` fakes the unit."""

    def run(start, check_mode=False):
        monkeypatch.setattr(
            redis_backup.systemd,
            "run_systemctl",
            lambda operation, unit, seconds: start(tmp_path / "take.json", operation, unit),
        )
        options = {"unit": "backup@take.service", "result": str(tmp_path / "take.json")}
        return fake_module.run_module(redis_backup, options, check_mode)

    return run


def fake_unit(error=None, **result):
    def start(path, operation, unit):
        assert (operation, unit) == ("start", "backup@take.service")
        if result:
            path.write_text(json.dumps(records.dump({"warning": None, **result})), encoding="utf-8")
        if error:
            raise RuntimeError(error)

    return start


def test_backup_in_check_mode_does_not_start_the_systemd_unit(run_module):
    def start(*_words):
        raise AssertionError("is started")

    steps = [Message("BACKUP_CREATE", "backup@take.service")]
    assert run_module(start, check_mode=True) == {
        "failed": False,
        "changed": True,
        "steps": steps,
        "performed": False,
        "snapshot": None,
    }


@pytest.mark.parametrize("mine", [True, False])
def test_backup_module_reports_the_change_that_check_mode_predicts_on_every_instance(run_module, mine):
    found = run_module(
        fake_unit(ok=True, message=Finding("BACKUP_CREATE", "what it did"), took=mine, snapshot=build_backup("1"), at=1)
    )
    assert found == {
        "failed": False,
        "changed": True,
        "steps": ["[BACKUP_CREATE] what it did"],
        "performed": mine,
        "snapshot": records.dump(build_backup("1")),
    }


def test_backup_module_fails_with_job_error_message(run_module):
    found = run_module(
        fake_unit(
            "systemctl start failed: exit-code", ok=False, message=Finding("BACKUP_REPOSITORY_FULL", "full"), at=1
        )
    )
    assert found["failed"] and found["msg"] == Message(
        "BACKUP_REPOSITORY_FULL", "full", "journalctl -u backup@take.service"
    )
    # The result of an earlier job must be ignored.
    found = run_module(fake_unit("systemctl start failed: timeout"))
    assert found["msg"] == Message(
        "BACKUP_FAILED", "systemctl start failed: timeout", "journalctl -u backup@take.service"
    )


def test_backup_module_fails_if_the_systemd_job_leaves_no_new_result_file(run_module):
    assert (
        run_module(fake_unit(ok=True, message=Finding("BACKUP_CREATE", "done"), took=True, snapshot=None, at=1))[
            "changed"
        ]
        is True
    )
    found = run_module(fake_unit())
    assert found["failed"] and found["msg"] == Message("BACKUP_JOB_NO_RESULT", "backup@take.service")
