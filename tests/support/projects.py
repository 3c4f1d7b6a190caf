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
        self.call("ansible-galaxy", "collection", "build", source)
        [tarball] = directory.glob("*.tar.gz")
        self.call("ansible-galaxy", "collection", "install", "--no-deps", "--offline", "-p", "collections", tarball)
        (directory / "password").write_text("of the vault")
        (directory / "vault.yml").write_text(yaml.dump(vault))
        self.call("ansible-vault", "encrypt", "--vault-password-file=password", "vault.yml")

    def start(self, *command):
        """Start a command in the project, in its own process group. Ansible appends its output to ansible.log."""
        path = f"{Path(sys.executable).parent}:{os.defpath}"
        environment = {"PATH": path, "HOME": str(self.directory), "LC_ALL": "C.UTF-8"}
        environment |= {"ANSIBLE_LOG_PATH": str(self.directory / "ansible.log"), "CISTERN_STEP_CODES": "1"}
        pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        return subprocess.Popen(command, cwd=self.directory, env=environment, text=True, process_group=0, **pipes)

    def call(self, *command, fails=False):
        """Run a command in the project and return its output."""
        with self.start(*command) as process:
            try:
                output = process.communicate(timeout=1800)[0]
            finally:
                process.kill()
        assert bool(process.returncode) == fails, output[-5000:]
        return output

    def run(self, plays, *options, fails=False):
        (self.directory / "site.yml").write_text(yaml.dump(plays))
        options = ("-i", self.inventory, "--vault-password-file=password", *options)
        return self.call("ansible-playbook", "site.yml", *options, fails=fails)
