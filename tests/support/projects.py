"""Someone else's Ansible project: the installed collection, and no ansible.cfg."""

import os
import subprocess
import sys
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]


def build_environment(directory):
    path = f"{Path(sys.executable).parent}:{os.defpath}"
    return {"PATH": path, "HOME": str(directory), "LC_ALL": "C.UTF-8", "CISTERN_STEP_CODES": "1"}


class Project:
    """A project in `directory` whose vault.yml contains the variables in `vault`."""

    def __init__(self, directory, inventory, vault, source=ROOT):
        self.directory, self.inventory = directory, inventory
        self.environment = build_environment(directory)
        self.install(source)
        (directory / "password").write_text("of the vault")
        (directory / "vault.yml").write_text(yaml.dump(vault))
        self.call("ansible-vault", "encrypt", "--vault-password-file=password", "vault.yml")

    def install(self, source):
        """Build the collection in the directory `source`, and install it in place of any other version."""
        self.call("ansible-galaxy", "collection", "build", "--force", source)
        tarball = max(self.directory.glob("*.tar.gz"), key=os.path.getmtime)
        options = ("--force", "--no-deps", "--offline", "-p", "collections")
        self.call("ansible-galaxy", "collection", "install", *options, tarball)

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
