"""Entry points that no other stage runs: the drills and benchmarks."""

import importlib
import re
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]


def list_scripts(directory: str) -> list[str]:
    return sorted(path.stem for path in (ROOT / directory).glob("*.py") if "__main__" in path.read_text("utf-8"))


@pytest.mark.parametrize(
    ("directory", "name"), [(each, name) for each in ("tests/drill", "bench") for name in list_scripts(each)]
)
@pytest.mark.exhaustive
def test_script_can_be_imported(directory, name):
    """Each needs its own process, because the scripts extend sys.path."""
    subprocess.run([sys.executable, "-c", f"import {name}"], cwd=ROOT / directory, check=True)


@pytest.mark.parametrize(("variable", "directory"), [("DRILLS", "tests/drill"), ("BENCHMARKS", "bench")])
def test_make_runs_exactly_the_existing_scripts(variable, directory):
    [names] = re.findall(rf"(?m)^{variable} \?= (.*)", (ROOT / "Makefile").read_text("utf-8"))
    assert sorted(names.split()) == list_scripts(directory)


def test_files_that_the_scripts_name_exist():
    text = "".join(path.read_text("utf-8") for path in [*ROOT.glob("tests/drill/*.py"), *ROOT.glob("bench/*.py")])
    paths = re.findall(r'"((?:molecule|tests|docs|inventories|playbooks)/[\w./-]+)"', text)
    assert paths
    assert [path for path in paths if not (ROOT / path).exists()] == []


def test_inventories_that_the_drills_name_by_a_relative_path_exist():
    text = "".join(path.read_text("utf-8") for path in ROOT.glob("tests/drill/*.py"))
    files = [str(path) for directory in ("tests/drill", "molecule") for path in (ROOT / directory).rglob("*.yml")]
    names = re.findall(r'"([\w/]+\.yml)"', text)
    assert names
    assert [name for name in names if not any(file.endswith(f"/{name}") for file in files)] == []


@pytest.mark.parametrize(
    ("script", "paths"),
    [
        ("run", "[ROOT / 'molecule' / each.scenario / each.inventory for each in DRILLS.values()]"),
        ("sites", "INVENTORIES.values()"),
    ],
)
@pytest.mark.exhaustive
def test_inventories_whose_paths_a_drill_computes_exist(script, paths):
    code = f"from {script} import *; [open(path).close() for path in {paths}]"
    subprocess.run([sys.executable, "-c", code], cwd=ROOT / "tests/drill", check=True)


def test_benchmark_times_every_playbook(monkeypatch):
    monkeypatch.syspath_prepend(ROOT / "bench")
    timed = {case.playbook for stack in importlib.import_module("stacks").STACKS.values() for case in stack.cases}
    assert {path.stem for path in ROOT.glob("playbooks/*.yml")} - timed == set()
