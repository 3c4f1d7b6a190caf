"""Confirmations and destructive options apply to one run. Accepted requests end at the unreachable hosts."""

import json

import plays
import pytest
import yaml
from ansible_collections.cistern.core.plugins.plugin_utils.ansible_compat import HAS_DATA_TAGGING
from instances import ROOT
from messages import Message, extract_messages

PASSWORD = "long-enough-for-the-check"
UNREACHABLE = {"ansible_host": "127.0.9.1", "ansible_port": 1}
EXAMPLE = {"app_example": True, "app_env_owner": "chat", "app_env": {"SESSION_KEY": "k" * 64}}
GROUPS = {
    "redis": {"hosts": {"cache1": UNREACHABLE}, "vars": {"redis_deployment": "cache", "redis_password": PASSWORD}},
    "citus": {"hosts": {"db1": {**UNREACHABLE, "ansible_host": "127.0.9.2"}}, "vars": {"citus_password": PASSWORD}},
    "app": {"hosts": {"web1": {**UNREACHABLE, "ansible_host": "127.0.9.3"}}, "vars": EXAMPLE},
}
REMOVAL = {"cistern_target": "cache", "cistern_confirm": "cache", "redis_remove_data": True}
OPTIONS = {
    **REMOVAL,
    "citus_remove_data": True,
    "cache_flush": "yes",
    "cache_event": "sent",
    "cache_family": "message",
    **{f"redis_restore_{name}": "other" for name in ("to", "source", "families")},
    **{f"citus_restore_{name}": "other" for name in ("to", "source")},
}
ENTRY_POINTS = [
    (path.parents[1].name, name)
    for path in sorted(ROOT.glob("roles/*/meta/argument_specs.yml"))
    for name, spec in yaml.safe_load(path.read_text())["argument_specs"].items()
    # The other roles and entry points only continue a run that one of these has validated.
    if path.parents[1].name not in ("certificates", "etcd", "health", "proxy")
    and name not in ("certificates", "rotated")
]


@pytest.fixture
def run(tmp_path):
    """Return a function that writes {path: text} to a project, runs a playbook or play, and returns the output."""

    def run(playbook, files, *options):
        files = {"inventory/hosts.json": json.dumps(GROUPS), **files}
        if isinstance(playbook, dict):
            files["play.yml"], playbook = yaml.dump([{"gather_facts": False, **playbook}]), f"{tmp_path}/play.yml"
        for name, text in files.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text)
            (tmp_path / name).chmod(0o755 if text.startswith("#!") else 0o644)
        return plays.Play([playbook, "-i", f"{tmp_path}/inventory", *options]).communicate(120)[0]

    return run


def describe_play(role, entry_point, hosts="redis", **variables):
    task = {"name": f"cistern.core.{role}", "tasks_from": entry_point, "rolespec_validate": False}
    return {"hosts": hosts, "tasks": [{"import_role": task, "vars": variables}]}


def assert_refused(output, *expected):
    for values in expected:
        assert Message("VAR_IN_INVENTORY", *values) in extract_messages(output), output
    assert "UNREACHABLE" not in output, output


def test_rejects_a_confirmation_in_every_source_of_inventory_variables(run):
    script = {"_meta": {"hostvars": {}}, "dynamic": {"hosts": ["cache1"], "vars": {"cistern_confirm": ["cache"]}}}
    files = {
        "inventory/group_vars/all.yml": "other: cache\ncistern_confirm: '{{ other }}'\n",
        "inventory/host_vars/cache1/main.yml": "cistern_confirm: [cache]\ncistern_ignore_variables: [cistern_confirm]",
        "inventory/in_ini": "[old]\ncache1 cistern_confirm=cache\n",
        "inventory/more.yml": "parent:\n  children: {redis: }\n  vars:\n    cistern_confirm: cache\n",
        "inventory/script": f"#!/bin/sh\necho '{json.dumps(script)}'\n",
        "group_vars/redis.yml": "\n\ncistern_confirm: cache\n",
        "host_vars/cache1.yml": "cistern_confirm: \"{{ lookup('env', 'HOME') }}\"\n",
    }
    # An extra variable would hide the stored value for this run only.
    output = run(describe_play("redis", "main"), files, "-e", "cistern_confirm=cache")
    places = ["all.yml:2", "cache1/main.yml:1", "more.yml:4", "dynamic", "redis.yml:3", "cache1.yml:1"]
    places.append("in_ini" if HAS_DATA_TAGGING else "(host cache1)")
    assert_refused(output, *(("cistern_confirm", place) for place in places))


@pytest.mark.smoke
def test_rejects_every_destructive_option_with_its_line(run):
    files = {"inventory/group_vars/all.yml": yaml.dump(OPTIONS, sort_keys=False)}
    output = run("playbooks/redis_remove.yml", files)
    assert_refused(output, *((name, f"all.yml:{line}") for line, name in enumerate(OPTIONS, 1)))


@pytest.mark.parametrize("source", ["extra variables", "file", "wrapper"])
def test_accepts_options_for_one_run_and_stored_options_that_are_off(run, tmp_path, source):
    files = {
        "inventory/group_vars/all.yml": "cistern_confirm: []\nredis_remove_data: false\ncache_flush: 'no'\n",
        "survey.json": json.dumps(REMOVAL),
    }
    options = {"extra variables": ["-e", json.dumps(REMOVAL)], "file": ["-e", f"@{tmp_path}/survey.json"]}
    play = describe_play("redis", "remove", **(REMOVAL if source == "wrapper" else {}))
    output = run(play, files, *options.get(source, []))
    assert "INVENTORY_INVALID" not in output and "UNREACHABLE" in output, output


STORED = {"inventory/group_vars/all.yml": "cistern_confirm: cache\ncistern_firewall: true\ncistern_monitoring: true\n"}


@pytest.mark.parametrize("name", sorted(path.stem for path in ROOT.glob("playbooks/*.yml")))
def test_every_playbook_rejects_cistern_confirm_in_the_inventory(run, name):
    assert_refused(run(f"playbooks/{name}.yml", STORED), ["cistern_confirm"])


@pytest.mark.parametrize(("role", "entry_point"), ENTRY_POINTS)
def test_every_entry_point_rejects_a_stored_confirmation(run, role, entry_point):
    hosts = {"citus": "citus", "app_env": "app"}.get(role, "redis")
    assert_refused(run(describe_play(role, entry_point, hosts), STORED), ["cistern_confirm"])
