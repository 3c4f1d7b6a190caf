"""Someone else's Ansible project: the installed collection, and no ansible.cfg."""

import os
import subprocess
import sys
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]


class Project:
    """A project in `directory` whose vault.yml contains the variables in `vault`."""

    def __init__(self, directory, inventory, vault, source=ROOT):
        self.directory, self.inventory = directory, inventory
        path = f"{Path(sys.executable).parent}:{os.defpath}"
        self.environment = {"PATH": path, "HOME": str(directory), "LC_ALL": "C.UTF-8", "CISTERN_STEP_CODES": "1"}
        self.call("ansible-galaxy", "collection", "build", source)
        [tarball] = directory.glob("*.tar.gz")
        self.call("ansible-galaxy", "collection", "install", "--no-deps", "--offline", "-p", "collections", tarball)
        (directory / "password").write_text("of the vault")
        (directory / "vault.yml").write_text(yaml.dump(vault))
        self.call("ansible-vault", "encrypt", "--vault-password-file=password", "vault.yml")

    def call(self, *command, fails=False):
        """Run a command in the project and return its output. Ansible also appends that to ansible.log."""
        environment = self.environment | {"ANSIBLE_LOG_PATH": str(self.directory / "ansible.log")}
        pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        done = subprocess.run(command, cwd=self.directory, env=environment, text=True, timeout=1800, **pipes)
        assert bool(done.returncode) == fails, done.stdout[-5000:]
        return done.stdout

    def run(self, plays, *options, fails=False):
        (self.directory / "site.yml").write_text(yaml.dump(plays))
        options = ("-i", self.inventory, "--vault-password-file=password", *options)
        return self.call("ansible-playbook", "site.yml", *options, fails=fails)
