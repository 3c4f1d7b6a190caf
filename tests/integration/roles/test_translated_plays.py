"""Plays in the style of other Redis roles, without Cistern's ansible.cfg. Valid ones end at the unreachable hosts."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from instances import ROOT
from messages import Message, extract_codes, extract_messages

HOSTS = {
    name: {"ansible_host": f"127.0.9.{number}", "ansible_port": 1, "redis_address": f"192.0.2.{number}"}
    for number, name in enumerate(("primary", "replica1", "replica2"), 1)
}


@pytest.fixture
def run(tmp_path):
    def run(hosts, callback="default", **variables):
        variables["redis_password"] = "long-enough-for-the-check"
        play = {"hosts": hosts, "gather_facts": False, "vars": variables, "roles": ["redis"]}
        (tmp_path / "play.yml").write_text(json.dumps([play]))
        (tmp_path / "hosts.json").write_text(json.dumps({"all": {"hosts": HOSTS}}))
        environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(tmp_path),
            "LC_ALL": "C.UTF-8",
            "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"),
            "ANSIBLE_ROLES_PATH": str(ROOT / "roles"),
            "ANSIBLE_STDOUT_CALLBACK": callback,
        }
        command = [Path(sys.executable).with_name("ansible-playbook"), "-i", "hosts.json", "play.yml"]
        done = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
        return done.stdout + done.stderr

    return run


def test_accepts_a_string_for_redis_bind_and_warns_about_ignored_variables(run):
    output = run("primary", redis_bind="127.0.0.1 ::1", redis_enabled=False, redis_nofile_limit=1024)
    assert "UNREACHABLE" in output and "INVENTORY_INVALID" not in output, output
    assert Message("VAR_IGNORED", "redis_enabled", "docs/integration/image.md") in extract_messages(output)
    assert Message("VAR_IGNORED", "redis_nofile_limit", "maxclients") in extract_messages(output)


@pytest.mark.parametrize(
    ("variables", "code"),
    [
        ({"redis_slaveof": "primary 6379"}, "VAR_OF_OTHER_ROLE"),
        ({"redis_config": {"replicaof": "primary 6379"}}, "REDIS_DIRECTIVE_MANAGED"),
        ({"redis_mode": "replication", "redis_initial_primary": "primary"}, "REDIS_PRIMARY_OUTSIDE_PLAY"),
    ],
)
def test_replicas_in_a_separate_play_get_one_error_with_the_variables_to_use(run, variables, code):
    assert extract_messages(run("replica*", **variables)) == [
        Message("INVENTORY_INVALID", 1),
        Message(code, "redis_mode: replication", "redis_initial_primary"),
    ]


@pytest.mark.parametrize("callback", ["default", "cistern.core.steps"])
def test_each_validation_error_is_printed_once_on_its_own_line(run, callback):
    output = run("all", callback, redis_prot=1, redis_port=0)
    codes = [*filter(None, map(extract_codes, output.splitlines()))]
    assert codes == [["INVENTORY_INVALID"], ["VAR_UNKNOWN"], ["VAR_OUT_OF_RANGE"]], output
