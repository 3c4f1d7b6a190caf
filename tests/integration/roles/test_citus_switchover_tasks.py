"""The tasks of citus_switchover on hosts that fail. A shell script in place of Python returns each module's result."""

import json
import re

import citus_specs
import plays
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.inspection.spec import GroupMember

GROUPS = {"c1": 0, "c2": 0, "w1": 1, "w2": 1}
# The nth call of a module returns the file <module>.<n>, or else <module>. Without either, it cannot start.
INTERPRETER = """#!/bin/sh
cd "$(dirname "$0")"
[ "$1" ] || exit 1
module=$(basename "$1" .py | sed s/AnsiballZ_//)
echo "$module" >> calls
cp "$1" "$module.request"
cat "$module.$(grep -c "$module" calls)" 2> /dev/null || cat "$module"
"""
MODULES = ("citus_patroni", "citus_health")
FAILED = {"failed": True, "msg": "No space left on device"}


def observe(role):
    member = GroupMember(role, True, role == "standby", system_id="7", has_files=True, has_databases=True)
    return citus_specs.dump_observation({"member": member})


def describe_host(role):
    return {
        "ping": {"ping": "pong"},
        "citus_observe": observe(role),
        "deployment_lock": {"skipped": True},
        "citus_patroni": {"changed": True, "steps": []},
        "citus_health": {"health": []},
    }


def switch_over(tmp_path, **results):
    """Return (exit status, the hosts that ran citus_patroni, the hosts that ran citus_health)."""
    hosts = {}
    for number, (name, group) in enumerate(GROUPS.items(), 1):
        directory = tmp_path / name
        directory.mkdir()
        for module, result in results.get(name, describe_host("primary" if "1" in name else "standby")).items():
            (directory / module).write_text(json.dumps(result))
        (directory / "python").write_text(INTERPRETER)
        (directory / "python").chmod(0o755)
        hosts[name] = {
            "ansible_python_interpreter": str(directory / "python"),
            "citus_address": f"192.0.2.{number}",
            "citus_group": group,
        }
    variables = {
        **citus_specs.VARIABLES,
        "citus_ha": True,
        "citus_ca_dir": str(tmp_path / "ca"),
        "citus_etcd_endpoints": [f"192.0.2.{number}:2379" for number in (7, 8, 9)],
        "ansible_connection": "local",
        "ansible_become": False,
    }
    inventory = {"citus": {"hosts": hosts, "vars": variables}, "citus_coordinator": {"hosts": {"c1": {}, "c2": {}}}}
    (tmp_path / "hosts.json").write_text(json.dumps(inventory))
    # The script in place of Python needs each module as a file.
    options = ["-i", f"{tmp_path}/hosts.json", "-e", "cistern_target=w1", "-e", "ansible_pipelining=false"]
    play = plays.Play(["playbooks/citus_switchover.yml", *options])
    output = play.communicate(240)[0]
    print(output)
    ran = [[name for name in GROUPS if (tmp_path / name / f"{each}.request").exists()] for each in MODULES]
    return play.returncode, *ran


# {state of the target: (its modules' results, the operation on its standby)}
TARGETS = {
    "no module starts": ({}, "failover"),
    "refuses sessions": (describe_host("primary") | {"citus_observe": FAILED}, "failover"),
    "crashed": (describe_host(None), "failover"),
    "does not return": (describe_host("primary") | {"citus_observe.2": FAILED}, "switchover"),
}


@pytest.mark.parametrize(("target", "operation"), TARGETS.values(), ids=TARGETS)
def test_standby_requests_the_switchover_and_the_coordinator_verifies_it(tmp_path, target, operation):
    assert switch_over(tmp_path, w1=target) == (0, ["w2"], ["c1"])
    assert re.search(f'"operation": "{operation}"', (tmp_path / "w2/citus_patroni.request").read_text())


def test_switchover_fails_if_no_member_of_the_group_responds(tmp_path):
    assert switch_over(tmp_path, w1={}, w2={}) == (2, [], [])
