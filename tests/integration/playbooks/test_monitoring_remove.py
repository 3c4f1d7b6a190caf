"""The monitoring playbooks validate the opt-in and the removal target before they contact a host."""

import subprocess
import sys
from pathlib import Path

import pytest
from messages import Message, extract_messages

ROOT = Path(__file__).resolve().parents[3]


@pytest.mark.parametrize("target", ["", "redis9", "watch"], ids=["empty", "unknown", "prefix"])
def test_monitoring_remove_rejects_target_that_is_not_a_host(tmp_path, target):
    inventory = tmp_path / "hosts.yml"
    inventory.write_text("monitoring: {hosts: {watch1: {ansible_host: 192.0.2.1, cistern_monitoring: true}}}\n")
    command = [Path(sys.executable).with_name("ansible-playbook"), "playbooks/monitoring_remove.yml", "-i", inventory]
    run = subprocess.run([*command, "-e", f"cistern_target={target}"], cwd=ROOT, capture_output=True, text=True)
    error = Message("MONITORING_REMOVE_TARGET_INVALID", "cistern_target", *target.split())
    assert run.returncode == 2 and error in extract_messages(run.stdout + run.stderr)
    assert "changed=0" in run.stdout and "unreachable=0" in run.stdout


@pytest.mark.parametrize("playbook", ["monitoring", "monitoring_remove"])
def test_monitoring_playbooks_fail_unless_cistern_monitoring_is_set(tmp_path, playbook):
    inventory = tmp_path / "hosts.yml"
    inventory.write_text("monitoring: {hosts: {watch1: {ansible_host: 192.0.2.1}}}\n")
    command = [Path(sys.executable).with_name("ansible-playbook"), f"playbooks/{playbook}.yml", "-i", inventory]
    run = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    error = Message("MONITORING_NOT_ENABLED", "cistern_monitoring", "watch1")
    assert run.returncode == 2 and error in extract_messages(run.stdout + run.stderr)


def test_monitoring_remove_works_after_the_monitoring_variables_were_deleted(tmp_path):
    inventory = tmp_path / "hosts.yml"
    inventory.write_text("redis: {hosts: {redis1.invalid: {cistern_monitoring: false}}}\n")
    command = [Path(sys.executable).with_name("ansible-playbook"), "playbooks/monitoring_remove.yml", "-i", inventory]
    options = ["-e", "cistern_target=all", "-e", "cistern_monitoring=true", "-e", "ansible_ssh_executable=false"]
    run = subprocess.run([*command, *options, "--check"], cwd=ROOT, capture_output=True, text=True)
    assert "Stop the services" in run.stdout, run.stdout
