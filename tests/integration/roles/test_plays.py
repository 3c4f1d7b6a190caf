"""The roles in other plays, through ansible-playbook. The hosts are unreachable, so validation must come first."""

import json
import os
import re

import plays
import pytest
import yaml
from instances import ROOT
from messages import Message, extract_messages

PASSWORD = "long-enough-for-the-check"
VALID = {"redis_password": PASSWORD, "redis_mode": "sentinel"}
VALIDATE = {"import_role": {"name": "cistern.core.redis", "tasks_from": "validate", "rolespec_validate": False}}
HOSTS = {
    f"h{number}": {"ansible_host": f"127.0.9.{number}", "ansible_port": 1, "redis_address": f"192.0.2.{number}"}
    for number in (1, 2, 3)
}


@pytest.fixture
def run(tmp_path):
    """Return a function that runs a play on the group `caches`, or a shipped playbook, and returns the output."""

    def run(play, *options, groups=None, fails=False):
        (tmp_path / "hosts.json").write_text(json.dumps(groups or {"caches": {"hosts": HOSTS}}))
        if isinstance(play, dict):
            (tmp_path / "play.yml").write_text(yaml.dump([{"hosts": "caches", "gather_facts": False, **play}]))
        path = f"{tmp_path}/play.yml" if isinstance(play, dict) else f"playbooks/{play}.yml"
        process = plays.Play([path, "-i", f"{tmp_path}/hosts.json", *options])
        output = process.communicate(120)[0]
        assert bool(process.returncode) == fails, output
        return output

    return run


SHORT = {"redis_password": "abc"}
ROLE = "cistern.core.redis"


@pytest.mark.parametrize(
    "play",
    [
        {"vars": SHORT, "roles": [ROLE]},
        {"roles": [{"role": ROLE, "vars": SHORT}]},
        {"roles": [{"role": ROLE, **SHORT}]},
        {"tasks": [{"include_role": {"name": ROLE}, "vars": SHORT}]},
        {"tasks": [{"set_fact": SHORT, "when": "inventory_hostname == 'h3'"}, {"import_role": {"name": ROLE}}]},
    ],
    ids=["play", "role_vars", "role_parameter", "include_role", "fact_of_one_host"],
)
def test_role_validates_a_variable_set_at_any_precedence_level(run, play):
    output = run(play, groups={"caches": {"hosts": HOSTS, "vars": {"redis_password": PASSWORD}}}, fails=True)
    assert Message("VAR_PASSWORD_TOO_SHORT", "redis_password") in extract_messages(output)


def test_play_variables_also_apply_to_deployment_members_excluded_by_limit(run):
    hosts = {**HOSTS, "h3": {**HOSTS["h3"], "offset": 3, "redis_port": 1}}
    variables = {**VALID, "redis_port": "{{ 7000 + offset | default(0) }}"}
    show = {"debug": {"msg": "ports={{ __redis_check.deployments.redis.nodes | map(attribute='port') | join(',') }}"}}
    output = run({"vars": variables, "tasks": [VALIDATE, show]}, "--limit", "h2", groups={"caches": {"hosts": hosts}})
    assert "ports=7000,7000,7003" in output


@pytest.mark.parametrize(
    ("keywords", "code"),
    [({"serial": 1}, "PLAY_SERIAL_UNSUPPORTED"), ({"strategy": "free"}, "PLAY_STRATEGY_UNSUPPORTED")],
)
def test_role_refuses_unsupported_play_keywords_before_contacting_a_host(run, keywords, code):
    output = run({**keywords, "vars": VALID, "roles": [ROLE]}, fails=True)
    assert Message(code) in extract_messages(output) and "UNREACHABLE" not in output


def test_starting_at_a_task_inside_the_role_fails_with_an_explanation(run):
    task = yaml.safe_load((ROOT / "roles/redis/tasks/machine.yml").read_text())[0]["name"]
    output = run({"vars": VALID, "roles": [ROLE]}, "--start-at-task", task, fails=True)
    assert "[ROLE_TASKS_SKIPPED]" in output


def test_list_tags_shows_the_tags_of_the_main_tasks(run):
    output = run({"roles": [ROLE]}, "--list-tags")
    assert {"redis", "redis_install", "redis_configure"} <= {*re.findall(r"\w+", output)}


def test_role_validation_accepts_the_implicit_localhost(run):
    run({"hosts": "localhost", "vars": {"redis_password": PASSWORD, "redis_tls": "required"}, "tasks": [VALIDATE]})


@pytest.mark.parametrize("playbook", ["site", "redis", "validate", "citus", "doctor"])
def test_playbook_fails_if_its_inventory_group_is_missing(run, playbook):
    assert "[INVENTORY_GROUP_MISSING]" in run(playbook, fails=True)


def test_playbook_gathers_the_facts_that_variables_use(run):
    variables = {"redis_password": PASSWORD, "redis_config": {"maxmemory": "{{ ansible_memtotal_mb // 4 }}mb"}}
    run("validate", groups={"redis": {"hosts": {"h1": {"ansible_connection": "local"}}, "vars": variables}})


def read_documented_memory_shares():
    """Return the expressions for half of the memory: the exact one, and the rounded one."""
    page = (ROOT / "docs/redis/configure.md").read_text(encoding="utf-8")
    return re.findall(r'"(\{\{ ansible_facts.*?mb)"', page)


@pytest.mark.parametrize(("index", "step_mb"), [(0, 1), (1, 256)])
def test_documented_maxmemory_is_a_share_of_the_machines_memory(run, index, step_mb):
    share = {"maxmemory": read_documented_memory_shares()[index]}
    variables = {"redis_password": PASSWORD, "redis_mode": "replication", "redis_config": share}
    hosts = {name: {**HOSTS[name], "ansible_connection": "local"} for name in ("h1", "h2")}
    groups = {"redis": {"hosts": hosts, "vars": variables}}
    run("validate", groups=groups)

    # The refusal of a smaller member reports the value of the other one.
    hosts["h2"]["redis_host_config"] = {"maxmemory": "64mb"}
    half_mb = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") >> 21
    messages = extract_messages(run("validate", groups=groups, fails=True))
    assert Message("REDIS_MAXMEMORY_MISMATCH", "h1", half_mb // step_mb * step_mb) in messages


def test_unreachable_host_whose_variables_use_facts_needs_a_fixed_value(run):
    variables = {"redis_password": PASSWORD, "redis_config": {"maxmemory": read_documented_memory_shares()[0]}}
    hosts = {"h1": {"ansible_connection": "local"}, "h2": HOSTS["h2"]}
    groups = {"redis": {"hosts": hosts, "vars": variables}}
    output = run("validate", "--limit", "h1", groups=groups, fails=True)
    assert Message("VAR_TEMPLATE_ERROR", "redis_config", "h2") in extract_messages(output)
    hosts["h2"] = {**hosts["h2"], "redis_config": {"maxmemory": "1gb"}, "redis_deployment": "other"}
    run("validate", "--limit", "h1", groups=groups)


def fail_citus_configuration_on_h1(run, *later_tasks, needs_revert):
    # Without __citus_server, a task fails on each host that runs it.
    changes = {"needs_configuration": "{{ inventory_hostname == 'h1' }}", "needs_revert": needs_revert, "restarts": []}
    certificates = dict.fromkeys(["needs_authority", "needs_trust", "needs_issued_key", "needs_signature"], False)
    variables = {"__citus_changes": changes, "__citus_certificates": certificates, "__citus_check": {"ha": False}}
    tasks = [{"include_tasks": f"{ROOT}/roles/citus/tasks/configure.yml"}, *later_tasks]
    return run({"vars": variables, "tasks": [{"any_errors_fatal": True, "block": tasks}]}, fails=True)


def test_config_rollback_task_still_runs_on_a_citus_node_after_another_node_fails(run):
    output = fail_citus_configuration_on_h1(run, needs_revert="{{ inventory_hostname == 'h2' }}")
    assert re.findall(r"^(h\d) .* failed=1", output, re.MULTILINE) == ["h1", "h2"]


def test_no_citus_node_continues_after_the_configuration_of_one_fails(run):
    output = fail_citus_configuration_on_h1(run, {"debug": {"msg": "CONTINUED"}}, needs_revert=False)
    assert "CONTINUED" not in output
