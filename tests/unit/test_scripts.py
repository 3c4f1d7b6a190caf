"""Entry points that no other stage runs: the drills, and `make verify` with bad input."""

import subprocess
import sys
from pathlib import Path

import pytest

DRILLS = Path(__file__).resolve().parents[1] / "drill"


@pytest.mark.parametrize("name", ["run", "citus_downtime", "citus_ha", "clients", "large"])
def test_failure_drill_scripts_can_be_imported(name):
    subprocess.run([sys.executable, "-c", f"import {name}"], cwd=DRILLS, check=True)


def test_verify_script_rejects_an_inventory_without_servers():
    command = [sys.executable, "-m", "pytest", DRILLS.parent / "testinfra", "--ansible-inventory=unrelated,"]
    assert subprocess.run(command, check=False).returncode == pytest.ExitCode.USAGE_ERROR
