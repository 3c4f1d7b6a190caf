"""The reboot role with the default ansible.cfg. Check mode or a closed SSH port prevents a real reboot."""

import os
import subprocess
import sys

import instances
import yaml
from messages import Message, extract_codes, extract_messages


def run_role(directory, inventory, task, option="--check", **keywords):
    local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    play = {"hosts": "all", "gather_facts": False, "vars": local, "tasks": [task], **keywords}
    (directory / "hosts.yml").write_text(yaml.safe_dump(inventory))
    (directory / "play.yml").write_text(yaml.safe_dump([play]))
    (directory / "ansible.cfg").write_text(f"[defaults]\ncollections_path = {instances.ROOT}/collections\n")
    done = subprocess.run(
        [sys.executable, "-m", "ansible", "playbook", "-i", "hosts.yml", "play.yml", option],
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


def test_play_ends_if_the_machine_is_unreachable_for_its_reboot(tmp_path):
    output = run_role(
        tmp_path,
        {"all": {"hosts": {"first": None, "second": None}}},
        {"import_role": {"name": "cistern.core.reboot", "tasks_from": "machine"}},
        option="--start-at-task=Reboot *",
        vars={"ansible_host": "127.0.0.1", "ansible_port": 1, "__reboot_host": "second"},
        post_tasks=[{"file": {"path": str(tmp_path / "continued"), "state": "directory"}, "connection": "local"}],
    )
    assert Message("REBOOT_FAILED", "second") in extract_messages(output)
    assert not (tmp_path / "continued").exists()


def test_controller_is_refused(tmp_path):
    variables = {"redis_password": "throw-away-of-the-reboot-test", "redis_port": 26391, "reboot_force": True}
    output = run_role(
        tmp_path, {"redis": {"hosts": {"cache1": variables}}}, {"import_role": {"name": "cistern.core.reboot"}}
    )
    assert "REBOOT_OF_CONTROLLER" in extract_codes(output), output
