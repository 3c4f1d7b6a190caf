"""cistern.core.verify fails with a short message if it cannot check anything."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

ROOT = Path(__file__).resolve().parents[3]
VAULT = VaultLib().encrypt("redis_password: secret", VaultSecret(b"the password")).decode()
# Nothing listens on port 1.
HOSTS = "redis: {hosts: {cache1: {ansible_host: 127.0.0.1, ansible_port: 1}}}\napp: {hosts: {app1: }}"
VALID = "redis_password: long-enough-for-validation"


@pytest.mark.parametrize(
    ("hosts", "variables", "options", "values"),
    [
        (HOSTS, "redis_password: '{{ vault_missing }}'", [], ["cache1", "redis_password", "vault_missing"]),
        (HOSTS, VALID + "\nredis_config: {maxmemory: '{{ size_missing }}'}", [], ["redis_config", "size_missing"]),
        (HOSTS, "redis_password: !vault |\n  " + VAULT.replace("\n", "\n  "), [], ["redis_password", "vault"]),
        (HOSTS, VAULT, [], ["vault"]),
        (HOSTS, VALID, ["--tags=other"], ["cache1", "UNREACHABLE"]),
        (HOSTS, VALID, ["--limit=app1"], ["VERIFY_NO_HOSTS"]),
        ("web: {hosts: {web1: }}", VALID, [], ["INVENTORY_GROUP_MISSING"]),
        ("{", VALID, ["--limit=cache1"], ["no hosts"]),
    ],
    ids=["undefined", "nested", "encrypted value", "encrypted file", "unreachable", "limit", "no servers", "unparsed"],
)
def test_fails_if_nothing_can_be_checked(tmp_path, hosts, variables, options, values):
    (tmp_path / "hosts.yml").write_text(hosts)
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars/all.yml").write_text(variables)
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    done = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-i", "hosts.yml", "cistern.core.verify", *options],
        cwd=tmp_path,
        env={**environment, "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections")},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    output = done.stdout + done.stderr
    assert done.returncode != 0 and "Traceback" not in output, output
    assert [value for value in values if value not in output] == [], output
