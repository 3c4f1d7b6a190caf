"""The errors that the documentation quotes are the output of real runs."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from doc_pages import FENCED, PLAYBOOK_OUTPUTS, ROOT, text_of
from messages import extract_codes


@pytest.fixture
def run_failing_playbook(tmp_path):
    """Return a function that runs a playbook on the dev inventory with replaced files, and returns its error."""
    for name in ("ansible.cfg", "collections", "playbooks", "plugins", "roles", "templates"):
        (tmp_path / name).symlink_to(ROOT / name)
    shutil.copytree(ROOT / "inventories/dev", tmp_path / "inventories/dev")

    def run(playbook, **files):
        for name, text in files.items():
            (tmp_path / f"inventories/dev/group_vars/{name}.yml").write_text(text, encoding="utf-8")
        done = subprocess.run(
            [Path(sys.executable).with_name("ansible-playbook"), "-i", "inventories/dev", f"playbooks/{playbook}.yml"],
            cwd=tmp_path,
            capture_output=True,
            text=True,
            check=False,
            env={**os.environ, "ANSIBLE_SSH_EXECUTABLE": "/bin/false", "ANSIBLE_NOCOLOR": "1"},
        )
        assert done.returncode and "UNREACHABLE" not in done.stdout
        return done.stdout

    return run


FIVE_MISTAKES = """---
redis_password: short
redis_prot: 6380
redis_config:
  maxmemroy: 64mb
  maxmemory-policy: lru
  port: 6380
"""
CITUS_WITH_ANOTHER_POSTGRESQL = """---
postgresql_version: "14"
citus_version: "13.2"
citus_password: not-published-anywhere
citus_client_networks: [192.0.2.0/24]
"""
RUNS = {
    "five-mistakes": ("docs/diagnosis/troubleshooting.md", "site", {"all/redis": FIVE_MISTAKES}),
    "citus-refuses-postgresql": ("docs/citus/setup.md", "citus", {"citus/citus": CITUS_WITH_ANOTHER_POSTGRESQL}),
}


@pytest.mark.parametrize("name", PLAYBOOK_OUTPUTS)
def test_documented_error_matches_actual_error(name, run_failing_playbook):
    page, playbook, files = RUNS[name]
    [quoted] = (found["text"] for found in FENCED.finditer(text_of(ROOT / page)) if found["name"] == name)
    assert extract_codes(quoted) == extract_codes(run_failing_playbook(playbook, **files)) != []
