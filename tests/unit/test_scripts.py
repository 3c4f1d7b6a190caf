"""The drills share code with the tests, but no test stage runs them. Check that they still load."""

import subprocess
import sys
from pathlib import Path

import pytest

DRILLS = Path(__file__).resolve().parents[1] / "drill"


@pytest.mark.parametrize("name", ["run", "citus_downtime"])
def test_drill_imports(name):
    subprocess.run([sys.executable, "-c", f"import {name}"], cwd=DRILLS, check=True)
