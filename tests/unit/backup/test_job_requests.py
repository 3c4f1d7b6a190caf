"""A run's request reaches its backup job, although a killed run has left a job or a module behind."""

import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup import job as jobs
from ansible_collections.cistern.core.plugins.module_utils.backup.citus import fetch
from ansible_collections.cistern.core.plugins.module_utils.backup.citus.temporary_postgres import RestoredData
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.points import FetchRequest, FetchResult
from ansible_collections.cistern.core.plugins.module_utils.host import activity, systemd
from ansible_collections.cistern.core.plugins.module_utils.host.programs import BackupJobRunner
from fake_backup_job import Job
from pgbackrest_fakes import Repository

REQUEST = FetchRequest(directory="/restored", tablespaces="/tablespaces", label="20261128-120000F", point="noon")


@pytest.fixture
def run_fetch_job(tmp_path, monkeypatch):
    """Return a function that runs the real job, without the restore itself, and fails like systemctl."""
    (tmp_path / "state").mkdir()
    monkeypatch.setattr(systemd, "read_unit_state", lambda _unit: systemd.UnitState())
    monkeypatch.setattr(jobs, "load_job", lambda _type: Job(tmp_path, Repository("db1")))
    monkeypatch.setattr(jobs, "_wait_for_child_processes", lambda: None)
    monkeypatch.setattr(
        fetch, "restore_and_verify", lambda _job, _source, request: RestoredData(0, {request.point: 1}, [])
    )
    monkeypatch.setattr(systemd, "RUNTIME_DIRECTORY", str(tmp_path / "run"))

    def run():
        try:
            jobs.run_operation_and_write_result("fetch", fetch.main, Job)
        except SystemExit as error:
            raise RuntimeError("the unit failed") from error

    return run


def request_fetch(directory):
    return BackupJobRunner("unit", str(directory / "state")).run_backup_operation("fetch", FetchResult, REQUEST)


def test_job_is_started_again_if_it_looked_for_the_request_too_early(tmp_path, monkeypatch, run_fetch_job):
    """`systemctl start` waits for a job that is already running, and reports the result of that job."""
    starts = []

    def start(*words, seconds):
        if not starts:
            (tmp_path / "state/request.json").unlink()
        starts.append(words)
        run_fetch_job()

    monkeypatch.setattr(systemd, "run_systemctl", start)
    assert request_fetch(tmp_path).tables == {"noon": 1} and len(starts) == 2


def test_module_of_a_killed_run_keeps_the_request_of_the_rerun(tmp_path, monkeypatch, run_fetch_job):
    request = tmp_path / "state/request.json"

    def start(*_words, seconds):
        run_fetch_job()
        request.write_text('{"id": "rerun"}')

    monkeypatch.setattr(systemd, "run_systemctl", start)
    request_fetch(tmp_path)
    assert request.exists()


def test_second_caller_waits_until_the_first_has_its_result(tmp_path, monkeypatch, run_fetch_job):
    second, has_arrived = [], threading.Event()

    def start(*_words, seconds):
        if second:
            has_arrived.set()
            return first_has_returned.wait() and run_fetch_job()
        run_fetch_job()
        second.append(pool.submit(request_fetch, tmp_path))
        return has_arrived.wait()

    first_has_returned = threading.Event()
    monkeypatch.setattr(systemd, "run_systemctl", start)
    monkeypatch.setattr(activity, "show", lambda *work, **_: "another run" in str(work) and has_arrived.set())
    with ThreadPoolExecutor() as pool:
        try:
            assert request_fetch(tmp_path).tables == {"noon": 1}
        finally:
            first_has_returned.set()
    assert second[0].result().tables == {"noon": 1}
