"""Ansible renders the configuration of Alertmanager."""

import subprocess
import sys
from pathlib import Path

import yaml
from ansible.parsing.vault import VaultLib, VaultSecret

ROOT = Path(__file__).resolve().parents[3]


def test_inline_vaulted_value_is_decrypted_in_alertmanager_yml(tmp_path):
    vault = VaultLib([("default", VaultSecret(b"of the vault"))])
    sealed = vault.encrypt("of the mail server").decode().strip().replace("\n", "\n      ")
    template = ROOT / "roles/monitoring/templates/etc/prometheus/alertmanager.yml.j2"
    (tmp_path / "password").write_text("of the vault")
    (tmp_path / "play.yml").write_text(f"""
- hosts: localhost
  gather_facts: false
  vars:
    sealed: !vault |
      {sealed}
    monitoring_receivers: [{{name: ops, email_configs: [{{auth_password: "{{{{ sealed }}}}"}}]}}]
    monitoring_route: {{}}
  tasks:
    - ansible.builtin.template: {{src: {template}, dest: {tmp_path}/alertmanager.yml, mode: "0600"}}
""")
    command = [
        Path(sys.executable).with_name("ansible-playbook"),
        "-i",
        "localhost,",
        "-c",
        "local",
        tmp_path / "play.yml",
    ]
    command += ["--vault-password-file", tmp_path / "password"]
    subprocess.run(command, cwd=ROOT, check=True, capture_output=True)
    [receiver] = yaml.safe_load((tmp_path / "alertmanager.yml").read_text())["receivers"]
    assert receiver["email_configs"] == [{"auth_password": "of the mail server"}]
