"""A controller with Debian 13's Python, and an ansible-core between the oldest and the locked one, manages hosts."""

import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import faults
import instances
import pytest
import yaml
from waiting import wait_for

HOST = "newest1"
ANSIBLE_CORE = "ansible-core==2.21.5"
TREE = ["collections", "playbooks", "plugins", "roles", "templates", "molecule/shared"]
LAB = ["lab/connection.yml", "lab/.state/id_ed25519", "lab/.state/known_hosts"]
# The pip options to pass on to the host. Values that are local paths are omitted.
PIP_OPTIONS = ("index-url", "extra-index-url", "proxy", "trusted-host", "timeout", "default-timeout")
PROXY_VARIABLES = ("http_proxy", "https_proxy", "no_proxy")


def read_pip_config():
    """Return this machine's pip configuration as {option: value}."""
    listed = subprocess.run([sys.executable, "-m", "pip", "config", "list"], capture_output=True, text=True, check=True)
    pairs = [line.split("=", 1) for line in listed.stdout.splitlines() if "=" in line]
    return {name.rsplit(".", 1)[-1]: value.strip("'\"") for name, value in pairs}


def build_pip_environment(pip_config):
    """Return environment variables that give pip on the host the same index and proxy as on this machine."""
    variables = {name: value for name in PROXY_VARIABLES for value in [os.environ.get(name)] if value}
    for option in PIP_OPTIONS:
        words = [word for word in pip_config.get(option, "").split() if not word.startswith(("file:", "/"))]
        if words:
            variables[f"PIP_{option.upper().replace('-', '_')}"] = " ".join(words)
    return {**variables, **({"PIP_CERT": "/opt/pip-ca.pem"} if "cert" in pip_config else {})}


class Controller:
    """A lab host that acts as the Ansible controller, with a copy of the checkout."""

    def __init__(self, container, inventory):
        self.container = container
        self.inventory = inventory

    def run(self, command, **variables):
        options = [word for pair in variables.items() for word in ("--env", "=".join(pair))]
        return faults.run_podman("exec", *options, self.container, "sh", "-ec", command)

    def copy(self, paths):
        packed = subprocess.run(["tar", "--create", *paths], cwd=instances.ROOT, capture_output=True, check=True).stdout
        command = [instances.ROOT / "lab/podman", "exec", "--interactive", self.container]
        subprocess.run([*command, "tar", "--extract", "--directory", "/opt/controller"], input=packed, check=True)

    def play(self, name):
        arguments = ["venv/bin/ansible-playbook", f"playbooks/{name}.yml", "-i", self.inventory]
        return self.run(
            f"cd /opt/controller && {shlex.join(arguments)} || true",  # the test checks the recap and shows the output
            ANSIBLE_CONFIG="molecule/shared/ansible.cfg",
            ANSIBLE_NOCOLOR="1",
            ANSIBLE_PYTHON_INTERPRETER="auto_silent",  # any other warning fails the test
        )


@pytest.fixture(scope="module")
def controller(inventory):
    path = Path(inventory).relative_to(instances.ROOT)
    network = yaml.safe_load(Path(inventory).read_text(encoding="utf-8"))["all"]["vars"]["lab_network"]
    host = Controller(f"cistern-{network}-{HOST}", str(path))
    host.run("mkdir -p /opt/controller")
    host.copy([*TREE, *LAB, str(path.parent)])
    host.run("apt-get update -q && apt-get install -qy --no-install-recommends python3-venv openssh-client git")
    pip_config = read_pip_config()
    if "cert" in pip_config:
        faults.run_podman("cp", pip_config["cert"], f"{host.container}:/opt/pip-ca.pem")
    host.run("python3 -m venv /opt/controller/venv")
    host.run(f"/opt/controller/venv/bin/pip install --quiet {ANSIBLE_CORE}", **build_pip_environment(pip_config))
    return host


def test_run_after_a_failover_corrects_only_the_drifted_setting(controller, all_instances, primary):
    old = primary()
    faults.kill_service(old, stays_down=True)
    try:
        others = {name: each for name, each in all_instances.items() if each is not old}
        [promoted] = wait_for(lambda: instances.list_primaries(others), 90)
    finally:
        faults.restart_killed_service(old)
    wait_for(lambda: old.redis().info("replication").get("master_link_status") == "up", 90)
    client = promoted.redis()
    declared = client.config_get("slowlog-max-len")
    client.config_set("slowlog-max-len", 77)
    client.config_rewrite()
    output = controller.play("site")
    assert re.findall(r"(\S+) +: ok=\d+ +changed=[1-9]", output) == [promoted.name], output
    assert not re.search("(failed|unreachable)=[1-9]", output), output
    assert client.config_get("slowlog-max-len") == declared
    assert "WARNING" not in output and "DEPRECATION" not in output, output
    assert primary() is promoted
