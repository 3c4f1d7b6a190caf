"""Entry points that no other stage runs: the drills."""

import subprocess
import sys
from pathlib import Path

import pytest

DRILLS = Path(__file__).resolve().parents[1] / "drill"


@pytest.mark.parametrize("name", ["run", "citus_downtime", "citus_ha", "clients", "large"])
def test_failure_drill_scripts_can_be_imported(name):
    subprocess.run([sys.executable, "-c", f"import {name}"], cwd=DRILLS, check=True)
