#!/usr/bin/env python3
"""Run the integration tests of Patroni with the oldest release that Cistern accepts.

Further arguments go to pytest, instead of the default test paths.
"""

import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT / "tests/support"))
import conda  # noqa: E402 - requires the path above

# The versions in Ubuntu 24.04. A unit test compares PATRONI with MINIMUM_PATRONI.
PYTHON = "3.12"
PATRONI = "3.2.2"
# This patronictl cannot import newer releases of ydiff.
PACKAGES = (f"patroni[etcd3]=={PATRONI}", "ydiff==1.2", "psycopg2-binary")
TESTS = ("tests/integration/citus", "-m", "patroni")


def main(arguments: list[str]) -> None:
    programs = ROOT / "lab/.state/oldest-patroni/bin"
    if not (programs / "pip").exists():
        subprocess.run([conda.install("python", PYTHON) / "python", "-m", "venv", programs.parent], check=True)
    subprocess.run([programs / "pip", "install", "--quiet", *PACKAGES], check=True)
    subprocess.run([programs / "patroni", "--version"], check=True)
    os.chdir(ROOT)
    os.environ["CITUS_TEST_PROGRAMS"] = str(programs)
    os.execv(sys.executable, [sys.executable, "-m", "pytest", *(arguments or TESTS)])


if __name__ == "__main__":
    main(sys.argv[1:])
