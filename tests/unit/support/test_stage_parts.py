"""The parts of a stage run each of its tests once, and the nightly jobs cover all parts."""

import json
import os
import re
import runpy
import subprocess
import sys
from pathlib import Path

import pytest
from inventory import ROOT
from stage_parts import SECOND_PARTS

# As in molecule/shared/scenario_tests.yml, `molecule test -s NAME` runs the scenario's whole directory.
FAKE_MOLECULE = '#!/bin/sh\n[ "$1" != test ] || exec pytest "tests/scenarios/$3"\n'


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", SECOND_PARTS)
def test_parts_run_each_file_once_and_fail_with_their_tests(name, tmp_path, monkeypatch):
    monkeypatch.setenv("PYTEST_ADDOPTS", "--tb=no")
    monkeypatch.setenv("PATH", f"{tmp_path}:{Path(sys.executable).parent}:{os.environ['PATH']}")
    monkeypatch.setattr(sys, "path", list(sys.path))
    directory = ROOT / "tests" / name.replace("molecule:", "scenarios/")
    files = [str(path.relative_to(ROOT)) for path in (*directory.rglob("test_*.py"), directory / "test_added_later.py")]
    for file in files:
        (tmp_path / file).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / file).write_text("def test(): raise AssertionError")
    (tmp_path / "molecule").write_text(FAKE_MOLECULE)
    (tmp_path / "molecule").chmod(0o755)

    stages = runpy.run_path(str(ROOT / "tests/run"))["select"]([name])
    runs = [subprocess.run(stage.command, cwd=tmp_path, stdout=subprocess.PIPE, text=True) for stage in stages]

    assert [run.returncode for run in runs] == [1, 1]
    assert sorted(re.findall(r"^FAILED (\S+)::", "".join(run.stdout for run in runs), re.MULTILINE)) == sorted(files)
    assert stages[0].resource == stages[1].resource


def list_jobs(*arguments):
    """Return {(stage, systems)}. Like the workflow, use only the standard library."""
    output = subprocess.check_output([sys.executable, "-I", "-S", ROOT / "tests/run", "--list", *arguments])
    return {(job["stage"], job["systems"]) for job in json.loads(output)}


def test_nightly_jobs_name_the_systems_of_their_hosts():
    assert list_jobs("--all") >= {
        ("integration:2", ""),
        ("molecule:citus:1", "Ubuntu 24.04"),
        ("molecule:citus:2", "Ubuntu 22.04"),
        ("molecule:citus_ha:2", "Debian 13"),
        ("molecule:redis_packages", "Debian 12"),
        ("molecule:redis_standalone", "Debian 12, Debian 13, Ubuntu 24.04"),
        ("changes:citus:restores", "Debian 13"),
        ("conformance", "Debian 12, Debian 13"),
    }


def test_make_test_has_one_integration_stage():
    assert [name for name, _systems in list_jobs() if name.startswith("integration")] == ["integration"]


@pytest.mark.parametrize("arguments", ["--skip=integration:1", "--skip=alerts", "lint --skip=unit", "--all --skip=vm"])
def test_skip_without_effect_is_refused(arguments):
    assert subprocess.run([ROOT / "tests/run", "--list", *arguments.split()], check=False).returncode == 2


def test_part_can_be_skipped():
    assert list_jobs("integration", "--skip=integration:1") == {("integration:2", "")}


@pytest.mark.parametrize(
    ("name", "path"),
    [
        ("molecule:quickstart", "README.md"),
        ("integration:2", "docs/alerts/PostgresqlRefusesConnections.md"),
        ("oldest:ansible", "molecule/smoke/inventory.yml"),
    ],
)
def test_file_that_a_stage_reads_is_among_its_inputs(name, path, monkeypatch):
    monkeypatch.setattr(sys, "path", list(sys.path))
    assert path.startswith(runpy.run_path(str(ROOT / "tests/run"))["list_inputs"](name))
