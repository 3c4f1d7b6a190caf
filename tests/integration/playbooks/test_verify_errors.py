"""`make verify` reports an unreadable inventory in one line."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

ROOT = Path(__file__).resolve().parents[3]
VAULT = VaultLib().encrypt("redis_password: secret", VaultSecret(b"the password")).decode()


@pytest.mark.parametrize(
    ("variables", "values"),
    [
        ("redis_password: '{{ vault_missing }}'", ["cache1", "redis_password", "vault_missing"]),
        ("redis_config: {maxmemory: '{{ size_missing }}'}", ["cache1", "redis_config", "size_missing"]),
        ("redis_password: !vault |\n  " + VAULT.replace("\n", "\n  "), ["cache1", "redis_password", "vault"]),
        (VAULT, ["vault"]),
    ],
    ids=["undefined", "nested", "encrypted value", "encrypted file"],
)
def test_unreadable_inventory_is_a_usage_error(tmp_path, variables, values):
    (tmp_path / "hosts.yml").write_text("redis: {hosts: {cache1: }}")
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars/all.yml").write_text(variables)
    command = [sys.executable, "-m", "pytest", "tests/testinfra", "--collect-only", f"--ansible-inventory={tmp_path}"]
    environment = {name: value for name, value in os.environ.items() if name != "ANSIBLE_VAULT_PASSWORD_FILE"}
    done = subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == pytest.ExitCode.USAGE_ERROR, done.stdout
    [line] = (done.stdout + done.stderr).strip().splitlines()
    assert [value for value in values if value not in line] == []
