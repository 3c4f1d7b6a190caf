"""Entry points that no other stage runs: the drills and benchmarks."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]


def list_scripts(directory: str) -> list[str]:
    return sorted(path.stem for path in (ROOT / directory).glob("*.py") if "__main__" in path.read_text("utf-8"))


@pytest.mark.parametrize("directory", ["tests/drill", "bench"])
def test_scripts_can_be_imported(directory):
    names = list_scripts(directory)
    subprocess.run([sys.executable, "-c", f"import {', '.join(names)}"], cwd=ROOT / directory, check=True)


@pytest.mark.parametrize(("variable", "directory"), [("DRILLS", "tests/drill"), ("BENCHMARKS", "bench")])
def test_make_runs_exactly_the_existing_scripts(variable, directory):
    [names] = re.findall(rf"(?m)^{variable} \?= (.*)", (ROOT / "Makefile").read_text("utf-8"))
    assert sorted(names.split()) == list_scripts(directory)


def test_files_that_the_scripts_name_exist():
    text = "".join(path.read_text("utf-8") for path in [*ROOT.glob("tests/drill/*.py"), *ROOT.glob("bench/*.py")])
    paths = re.findall(r'"((?:molecule|tests|docs|inventories|playbooks)/[\w./-]+)"', text)
    assert paths
    assert [path for path in paths if not (ROOT / path).exists()] == []
