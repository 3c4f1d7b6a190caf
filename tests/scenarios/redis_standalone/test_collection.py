"""The collection works when it is built, installed into an empty directory and used from a user's own playbooks.

The inventory and the SSH keys are copied, so that no path refers to the checkout.
"""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import instances
import pytest
from messages import Message, extract_messages

BIN = Path(sys.executable).parent
SITE = "- name: Everything\n  ansible.builtin.import_playbook: cistern.core.site\n"
ROLE = """
- name: Redis
  hosts: debian13
  become: true
  gather_facts: false
  roles: [cistern.core.redis]
"""


class Installed:
    """A home directory that contains only the installed collection and an inventory."""

    def __init__(self, directory, inventory):
        self.directory, source = directory, Path(inventory).parent
        self.inventory = directory / "environments/lab"
        shutil.copytree(source, self.inventory)
        for kept in ("id_ed25519", "known_hosts"):
            target = directory / "lab/.state" / kept
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(instances.ROOT / "lab/.state" / kept, target)
        (directory / "lab/.state/id_ed25519").chmod(0o600)
        self.run("ansible-galaxy", "collection", "build", instances.ROOT, "--output-path", directory)
        [tarball] = directory.glob("*.tar.gz")
        # The ansible package in .venv provides the dependencies.
        self.run("ansible-galaxy", "collection", "install", tarball, "--no-deps", "-p", directory / "collections")

    def run(self, program, *arguments):
        environment = {
            "PATH": f"{BIN}:/usr/bin:/bin",
            "HOME": str(self.directory),
            "LC_ALL": "C.UTF-8",
            "ANSIBLE_COLLECTIONS_PATH": str(self.directory / "collections"),
            "ANSIBLE_PIPELINING": "1",
            "ANSIBLE_NOCOLOR": "1",
            "CISTERN_STEP_CODES": "1",
            "ANSIBLE_STDOUT_CALLBACK": "cistern.core.steps",
        }
        done = subprocess.run(
            [BIN / program, *arguments],
            cwd=self.directory,
            env=environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )
        assert done.returncode == 0, done.stdout
        return done.stdout

    def play(self, text, *arguments):
        playbook = self.directory / "own.yml"
        playbook.write_text(f"---\n{text.lstrip()}", encoding="utf-8")
        return self.run("ansible-playbook", "-i", self.inventory / "inventory.yml", playbook, *arguments)


@pytest.fixture(scope="module")
def installed(inventory, tmp_path_factory):
    return Installed(tmp_path_factory.mktemp("operator"), inventory)


def test_installed_collection_does_not_depend_on_the_source_checkout(installed):
    listed = installed.run("ansible-galaxy", "collection", "list", "cistern.core")
    assert str(installed.directory / "collections") in listed and str(instances.ROOT) not in listed
    links = [path for path in installed.directory.rglob("*") if path.is_symlink()]
    assert [path for path in links if Path(os.path.realpath(path)).is_relative_to(instances.ROOT)] == []


def test_site_playbook_is_idempotent_even_after_config_rewrite(installed, all_instances):
    for instance in all_instances.values():
        instance.redis().config_rewrite()
    output = installed.play(SITE)
    assert set(re.findall(r"changed=(\d+)", output)) == {"0"}
    assert str(instances.ROOT) not in output


def test_installed_role_applies_a_config_change_from_a_custom_play(installed, all_instances):
    client = all_instances["debian13"].redis()
    change = ("--extra-vars", '{"redis_host_config": {"maxmemory": "77mb"}}')
    output = installed.play(ROLE, *change)
    assert Message("REDIS_SET_CONFIG", "maxmemory") in extract_messages(output)
    assert client.config_get("maxmemory")["maxmemory"] == str(77 << 20)
    assert all_instances["debian12"].redis().config_get("maxmemory")["maxmemory"] != str(77 << 20)
    assert "changed=0" in installed.play(ROLE, *change)
    assert Message("REDIS_SET_CONFIG", "maxmemory") in extract_messages(installed.play(ROLE))
