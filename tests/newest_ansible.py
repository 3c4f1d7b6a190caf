#!/usr/bin/env python3
"""Run the tests that depend on Ansible's behavior with the newest Ansible release. Arguments replace the test paths.

That release needs a newer Python than the lock file does, so it gets its own environment in lab/.state.
"""

import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT / "tests/support"))
import conda  # noqa: E402 - requires the path above

VENV = ROOT / "lab/.state/newest-ansible"
# The other packages keep their locked versions, so that a failure points to Ansible.
LOCKED = (
    *("hypothesis", "psycopg", "psycopg-binary", "psycopg2-binary"),
    *("pytest", "pytest-testinfra", "python-dotenv", "redis"),
)
TESTS = (
    "tests/unit/common",
    "tests/unit/host/test_module.py",
    "tests/unit/test_ansible_doc.py",
    "tests/unit/test_config_layers.py",
    "tests/unit/test_hostile_hosts.py",
    "tests/integration/playbooks",
    "tests/integration/roles",
    "tests/integration/adopt/test_adoption_playbook.py",
)


def main() -> int:
    if not (VENV / "bin/pip").exists():
        subprocess.run([conda.install("python") / "python", "-m", "venv", "--clear", VENV], check=True)
    lines = (ROOT / "requirements.lock").read_text(encoding="utf-8").splitlines()
    pins = [line.split()[0] for line in lines if line.partition("==")[0] in LOCKED]
    install = ["install", "--quiet", "--no-compile", "--upgrade", "ansible", "ansible-core", *pins]
    subprocess.run([VENV / "bin/pip", *install], check=True)
    os.environ["PATH"] = f"{VENV}/bin:{os.environ['PATH']}"
    subprocess.run(["ansible", "--version"], cwd=ROOT, check=True)
    return subprocess.run(["pytest", *(sys.argv[1:] or TESTS)], cwd=ROOT, check=False).returncode


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (RuntimeError, subprocess.CalledProcessError) as error:
        sys.exit(f"Error: {error}")
