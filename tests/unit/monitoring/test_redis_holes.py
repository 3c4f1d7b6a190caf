"""Which known holes a machine tells those who watch: its program as a host has it, and what it goes by."""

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


def values(text):
    lines = [line for line in text.splitlines() if not line.startswith("#")]
    return {line.split('"')[1]: line.rpartition(" ")[2].removesuffix(".0") for line in lines}


@pytest.fixture
def former(monkeypatch):
    """Whether a server runs the program from before an upgrade, without one."""
    return lambda answer: monkeypatch.setattr(redis_holes, "former_runs", lambda: answer)


@pytest.fixture
def has(monkeypatch, tmp_path):
    """Let the machine have a package with a changelog that names these."""

    def package(version, closed):
        there = {"redis-server": {"version": version, "hold": False}} if version else {}
        monkeypatch.setattr(redis_holes.packages, "installed", lambda names: there)
        monkeypatch.setattr(redis_holes.changelog, "closed", lambda names: closed)
        source, target = tmp_path / "advisories.json", tmp_path / "holes.prom"
        source.write_text(json.dumps(KNOWN), encoding="utf-8")
        monkeypatch.setattr(sys, "argv", ["redis_holes", str(source), str(target)])
        redis_holes.main()
        return values(target.read_text(encoding="utf-8"))

    return package


def test_an_upgrade_closes_a_hole_when_the_server_has_restarted(has, former):
    former(False)
    assert has("5:7.0.15-1~deb12u9", IDS[1:]) == {each: str(int(each == IDS[0])) for each in IDS}
    former(True)
    assert has("5:7.0.15-1~deb12u10", IDS)[IDS[0]] == "1"
    former(False)
    assert set(has("5:7.0.15-1~deb12u10", IDS).values()) == {"0"}


def test_without_a_package_there_is_none(has, former):
    former(False)
    assert set(has("", None).values()) == {"0"}


def test_a_server_that_is_older_than_its_program_is_found(tmp_path):
    """By a process of that name, whose program is replaced while it runs."""
    (tmp_path / "redis-server").symlink_to("/usr/bin/sleep")
    with subprocess.Popen([tmp_path / "redis-server", "60"]) as server:
        try:
            time.sleep(0.1)  # times of processes are told in hundredths of a second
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


def test_the_program_runs_as_a_host_has_it(tmp_path):
    for file in program_files(str(tmp_path / "cistern"), "monitoring"):
        os.makedirs(os.path.dirname(file["path"]), exist_ok=True)
        os.symlink(file["source"], file["path"])
    source, target = tmp_path / "advisories.json", tmp_path / "holes.prom"
    source.write_text(json.dumps(KNOWN), encoding="utf-8")
    command = [sys.executable, "-m", "cistern.monitoring.redis_holes", source, target]
    # without the collection, which a host does not have
    subprocess.run(command, cwd=tmp_path, env={"PATH": os.environ["PATH"], "PYTHONPATH": str(tmp_path)}, check=True)
    assert set(values(target.read_text(encoding="utf-8"))) == set(IDS)
