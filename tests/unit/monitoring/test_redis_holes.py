"""The job that exports a machine's known Redis vulnerabilities as metrics."""

import json
import os
import subprocess
import sys
import time

import pytest
from ansible_collections.cistern.core.plugins.module_utils.monitoring import redis_holes
from ansible_collections.cistern.core.plugins.plugin_utils.model.base import program_files
from ansible_collections.cistern.core.plugins.plugin_utils.redis import advisories

KNOWN = {**advisories.load(), "date": "2026-12-24"}
IDS = [each["id"] for each in KNOWN["advisories"]]


def parse_metrics(text):
    lines = [line for line in text.splitlines() if not line.startswith("#")]
    return {line.split('"')[1]: line.rpartition(" ")[2].removesuffix(".0") for line in lines}


@pytest.fixture
def set_old_binary_running(monkeypatch):
    """Return a function that sets whether a server still runs the binary from before an upgrade."""
    return lambda answer: monkeypatch.setattr(redis_holes, "former_runs", lambda: answer)


@pytest.fixture
def run_job(monkeypatch, tmp_path):
    """Return a function that runs the job for a package version and its fixed CVEs, and returns the metrics."""

    def package(version, closed):
        installed = {"redis-server": {"version": version, "hold": False}} if version else {}
        monkeypatch.setattr(redis_holes.packages, "installed", lambda names: installed)
        monkeypatch.setattr(redis_holes.changelog, "closed", lambda names: closed)
        source, target = tmp_path / "advisories.json", tmp_path / "holes.prom"
        source.write_text(json.dumps(KNOWN), encoding="utf-8")
        monkeypatch.setattr(sys, "argv", ["redis_holes", str(source), str(target)])
        redis_holes.main()
        return parse_metrics(target.read_text(encoding="utf-8"))

    return package


def test_upgrade_clears_a_vulnerability_only_after_the_server_restarts(run_job, set_old_binary_running):
    set_old_binary_running(False)
    assert run_job("5:7.0.15-1~deb12u9", IDS[1:]) == {each: str(int(each == IDS[0])) for each in IDS}
    set_old_binary_running(True)
    assert run_job("5:7.0.15-1~deb12u10", IDS)[IDS[0]] == "1"
    set_old_binary_running(False)
    assert set(run_job("5:7.0.15-1~deb12u10", IDS).values()) == {"0"}


def test_no_vulnerabilities_without_an_installed_package(run_job, set_old_binary_running):
    set_old_binary_running(False)
    assert set(run_job("", None).values()) == {"0"}


def test_detects_server_that_started_before_its_binary_was_replaced(tmp_path):
    (tmp_path / "redis-server").symlink_to("/usr/bin/sleep")
    with subprocess.Popen([tmp_path / "redis-server", "60"]) as server:
        try:
            time.sleep(0.1)  # Process start times have a resolution of 10 ms.
            processes = tmp_path / "proc"
            processes.mkdir()
            (processes / str(server.pid)).symlink_to(f"/proc/{server.pid}")
            programs = tmp_path / "bin"
            programs.mkdir()
            (programs / "redis-server").write_text("", encoding="utf-8")
            assert redis_holes.former_runs(processes, programs)
            assert not redis_holes.former_runs(processes, "/usr/bin") or os.path.exists("/usr/bin/redis-server")
        finally:
            server.kill()


def test_vulnerability_job_runs_with_only_the_files_installed_on_a_host(tmp_path):
    for file in program_files(str(tmp_path / "cistern"), "monitoring"):
        os.makedirs(os.path.dirname(file["path"]), exist_ok=True)
        os.symlink(file["source"], file["path"])
    source, target = tmp_path / "advisories.json", tmp_path / "holes.prom"
    source.write_text(json.dumps(KNOWN), encoding="utf-8")
    command = [sys.executable, "-m", "cistern.monitoring.redis_holes", source, target]
    # Hosts do not have the collection.
    subprocess.run(command, cwd=tmp_path, env={"PATH": os.environ["PATH"], "PYTHONPATH": str(tmp_path)}, check=True)
    assert set(parse_metrics(target.read_text(encoding="utf-8"))) == set(IDS)
