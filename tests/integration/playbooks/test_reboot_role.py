"""The reboot role with local connections and the default ansible.cfg. Check mode is a second guard against a reboot."""

import os
import subprocess
import sys

import instances
import yaml
from messages import Message, extract_codes, extract_messages


def run_role(directory, inventory, task, **keywords):
    local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    play = {"hosts": "all", "gather_facts": False, "vars": local, "tasks": [task], **keywords}
    (directory / "hosts.yml").write_text(yaml.safe_dump(inventory))
    (directory / "play.yml").write_text(yaml.safe_dump([play]))
    (directory / "ansible.cfg").write_text(f"[defaults]\ncollections_path = {instances.ROOT}/collections\n")
    done = subprocess.run(
        [sys.executable, "-m", "ansible", "playbook", "-i", "hosts.yml", "play.yml", "--check"],
        cwd=directory,
        env={**os.environ, "ANSIBLE_CONFIG": str(directory / "ansible.cfg")},
        input="",
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 2, done.stdout + done.stderr
    return done.stdout


def test_no_machine_follows_a_failed_reboot_even_if_the_play_ignores_errors(tmp_path):
    task = {
        "include_role": {"name": "cistern.core.reboot", "tasks_from": "machine"},
        "loop": ["second", "first"],
        "loop_control": {"loop_var": "__reboot_host"},
    }
    output = run_role(tmp_path, {"all": {"hosts": {"first": None, "second": None}}}, task, ignore_errors=True)
    assert Message("REBOOT_FAILED", "second") in extract_messages(output)
    assert "[REBOOT_FAILED] first" not in output


def test_controller_is_refused(tmp_path):
    variables = {"redis_password": "throw-away-of-the-reboot-test", "redis_port": 26391, "reboot_force": True}
    output = run_role(
        tmp_path, {"redis": {"hosts": {"cache1": variables}}}, {"import_role": {"name": "cistern.core.reboot"}}
    )
    assert "REBOOT_OF_CONTROLLER" in extract_codes(output), output
