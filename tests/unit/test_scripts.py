"""Entry points that no other stage runs: the drills and benchmarks."""

import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]


@pytest.mark.parametrize("directory", ["tests/drill", "bench"])
def test_scripts_can_be_imported(directory):
    names = sorted(path.stem for path in (ROOT / directory).glob("*.py") if "__main__" in path.read_text("utf-8"))
    subprocess.run([sys.executable, "-c", f"import {', '.join(names)}"], cwd=ROOT / directory, check=True)
