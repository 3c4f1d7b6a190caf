"""The newest ansible-core, on Debian 13's Python, behaves like the version in the lock file."""

import os
import re
import shlex
import subprocess
import sys
import sysconfig
from pathlib import Path

import faults
import instances
import pytest
import yaml
from ansible.release import __version__ as locked
from messages import Message, extract_messages
from waiting import wait_for

HOST = "newest1"
# Pinned so that an upstream release cannot break the tests. Update it manually.
NEWEST = "ansible-core==2.21.5"
# The unit tests that depend on ansible-core, and the other packages they need.
UNIT_TESTS = ("common", "host", "app_env", "redis", "firewall", "doctor")
TEST_PACKAGES = ("hypothesis", "psycopg[binary]", "psycopg2-binary", "pytest", "python-dotenv", "redis==8.2.1")
TREE = ["ansible.cfg", "collections", "playbooks", "plugins", "roles", "templates", "molecule/shared"]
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
        self.pip_environment = {}

    def run(self, command, **variables):
        options = [word for pair in variables.items() for word in ("--env", "=".join(pair))]
        return faults.run_podman("exec", *options, self.container, "sh", "-ec", command)

    def copy(self, paths):
        packed = subprocess.run(["tar", "--create", *paths], cwd=instances.ROOT, capture_output=True, check=True).stdout
        command = [instances.ROOT / "lab/podman", "exec", "--interactive", self.container]
        subprocess.run([*command, "tar", "--extract", "--directory", "/opt/controller"], input=packed, check=True)

    def play(self, name, *options):
        arguments = [
            "/opt/controller/venv/bin/ansible-playbook",
            f"playbooks/{name}.yml",
            "-i",
            self.inventory,
            *options,
        ]
        return self.run(f"cd /opt/controller && {shlex.join(arguments)} || true", ANSIBLE_NOCOLOR="1")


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
    host.pip_environment = build_pip_environment(pip_config)
    host.run(f"/opt/controller/venv/bin/pip install --quiet {NEWEST}", **host.pip_environment)
    return host


def test_ansible_controller_runs_a_newer_ansible_core_than_the_pinned_version(controller):
    newest = controller.run("/opt/controller/venv/bin/ansible --version").split("core ")[1].split("]")[0]
    assert [int(part) for part in newest.split(".")[:2]] > [int(part) for part in locked.split(".")[:2]]


def test_playbook_corrects_redis_config_drift_with_the_newest_ansible_core(controller, all_instances):
    """The next test verifies that a second run changes nothing."""
    client = all_instances["redis1"].redis()
    declared = client.config_get("slowlog-max-len")
    client.config_set("slowlog-max-len", 77)
    client.config_rewrite()
    output = controller.play("redis", "--limit", "redis1")
    assert "slowlog-max-len" in output and "changed=1" in output, output
    assert client.config_get("slowlog-max-len") == declared


def test_run_after_a_failover_changes_nothing_with_the_newest_ansible_core(controller, all_instances, primary):
    old = primary()
    faults.kill_service(old, stays_down=True)
    try:
        others = {name: each for name, each in all_instances.items() if each is not old}
        [promoted] = wait_for(lambda: instances.list_primaries(others), 90)
    finally:
        faults.restart_killed_service(old)
    wait_for(lambda: old.redis().info("replication").get("master_link_status") == "up", 90)
    output = controller.play("site")
    assert "changed=0" in output and not re.findall("(?:changed|failed|unreachable)=[1-9]", output), output
    assert "WARNING" not in output and "DEPRECATION" not in output, output
    assert primary() is promoted


def test_validation_error_reports_file_and_line(controller):
    """The origin of a value comes from ansible-core internals, which can change between releases."""
    path = f"{Path(controller.inventory).parent}/wrong.yml"
    controller.run(f"cd /opt/controller && echo 'all: {{vars: {{redis_prot: 1}}}}' > {path}")
    assert Message("VAR_UNKNOWN", "redis_prot", f"{path}:1") in extract_messages(controller.play("redis", "-i", path))
    controller.run(f"rm /opt/controller/{path}")


def test_unit_tests_pass_with_the_newest_ansible_core(controller):
    controller.run(
        f"/opt/controller/venv/bin/pip install --quiet {shlex.join(TEST_PACKAGES)}", **controller.pip_environment
    )
    listed = subprocess.run(["git", "ls-files"], cwd=instances.ROOT, capture_output=True, text=True, check=True)
    controller.copy(listed.stdout.splitlines())
    # ansible-core does not include the collection that the certificate code depends on.
    community = "/opt/controller/collections/ansible_collections/community"
    controller.run(f"mkdir -p {community}")
    crypto = Path(sysconfig.get_path("purelib"), "ansible_collections/community/crypto").resolve()
    faults.run_podman("cp", str(crypto), f"{controller.container}:{community}/")
    command = shlex.join(["pytest", "-q", "-p", "no:cacheprovider", *(f"tests/unit/{name}" for name in UNIT_TESTS)])
    output = controller.run(f"cd /opt/controller && . venv/bin/activate && {command} || true")
    summary = output.splitlines()[-1]
    assert re.match(r"\d{3,} passed", summary) and not re.search("failed|error", summary), output
