"""The instance planner. Each file in cases/redis/instance is one case.

`want` and `have` override `usual`, an instance without drift. `steps` and `refused` are the expected messages, as
[CODE, value, ...]; `snapshot` expects a restart that saves the keys first. `deployment` makes the instance one of two
replicas, and can override the declared deployment (`is`) and its observed state (`seen`).
"""

import copy

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import safety
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis import acl
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.describe import (
    build_diffs,
    describe_step,
    list_operator_warnings,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.hazards import STEP_HAZARDS
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.plan import (
    plan_instance_changes,
    select_restart_steps,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.replication_risks import (
    describe_recovery_from_replica,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import determine_primary
from case_files import Cases
from converged_instance import SETTINGS, make_converged_instance
from deep_merge import deep_merge
from messages import Message, parse_expected_messages, raises

CASES = Cases("redis/instance", "want", "have", "deployment", "steps", "snapshot", "recovers_from", "refused")


def add_deployment(case, want, have):
    """If the case has `deployment`, make the instance a synchronized replica in a deployment of three."""
    if "deployment" not in case:
        return want, have
    endpoints = {name: f"10.0.0.{number} 6379" for number, name in enumerate(("a", "b", "c"), start=1)}
    nodes = [
        {"host": name, "address": endpoint.split()[0], "port": 6379, "endpoint": endpoint}
        for name, endpoint in endpoints.items()
    ]
    primary = {"answers": True, "role": "primary", "of": None, "link": False, "syncs": False, "loading": False}
    primary |= {"offset": 100, "keys": 7, "history": ["one", "none"], "shared": -1, "priority": 100, "run_id": "p"}
    replica = {**primary, "role": "replica", "of": endpoints["a"], "link": True, "replicas": []}
    primary["replicas"] = [endpoints["b"], endpoints["c"]]
    seen = {"nodes": {endpoints["a"]: primary, endpoints["b"]: replica, endpoints["c"]: replica}, "sentinels": {}}
    deployment = {
        "name": "cache",
        "mode": "replication",
        "me": endpoints["b"],
        "initial": endpoints["a"],
        "nodes": nodes,
    }
    deployment |= {"sentinels": []}
    deployment, seen = (
        deep_merge(each, case["deployment"].get(key, {})) for each, key in ((deployment, "is"), (seen, "seen"))
    )
    state = seen["nodes"][deployment["me"]]
    have = {**have, "state": state if state["answers"] else None, "seen": seen, "replicaof": endpoints["a"]}
    return {**want, "deployment": deployment}, {**have, "decision": determine_primary(deployment, seen)}


def test_warns_about_acl_file_risks_and_unmanaged_kernel_parameters():
    """The role manages neither the kernel of a container nor the contents of an ACL file."""
    want, have = make_converged_instance()
    want, have = {**want, "kernel": {"vm.overcommit_memory": 1}}, {**have, "kernel": {}, "risks": ["a risk"]}
    assert list_operator_warnings(want, have) == ["a risk"]
    assert list_operator_warnings(want, {**have, "container": True}) == [
        "a risk",
        Message("HOST_KERNEL_PARAMETER_UNMANAGED", ["vm.overcommit_memory", 1]),
    ]
    assert list_operator_warnings(want, {**have, "container": True, "kernel": {"vm.overcommit_memory": "1"}}) == [
        "a risk"
    ]


def test_at_least_20_yaml_test_cases_for_redis_instance_changes_are_loaded():
    assert len(CASES) >= 20


def assert_lists_every_detail(values, step, want):
    """A Message ignores additional values, so check that the step does no more than the case lists."""
    if step["do"] == "set":
        assert list(step["want"]) == [directive for directive, _old, _new in values]
    elif step["do"] == "write":
        assert [step[key] for key in ("path", "replicaof", "appendonly") if step.get(key)] == values
    elif step["do"] in ("restart", "report"):
        _unit, *reasons = values
        assert len(step["why"]) == len(reasons) + want["force_restart"]


@CASES.each
def test_redis_instance_plan_has_the_expected_steps_or_refusals(path):
    case = CASES.read(path)
    want, have = add_deployment(case, *make_converged_instance())
    want, have = deep_merge(want, case.get("want", {})), deep_merge(have, case.get("have", {}))
    have["current"] = have["running"] or have["on_disk"] or SETTINGS
    untouched = copy.deepcopy((want, have))
    if "refused" in case:
        with raises((Refused, acl.Unusable), *case["refused"]):
            safety.refuse_unconfirmed_risks(plan_instance_changes(want, have), STEP_HAZARDS, want, have)
    else:
        steps = plan_instance_changes(want, have)
        safety.refuse_unconfirmed_risks(steps, STEP_HAZARDS, want, have)
        assert [describe_step(step) for step in steps] == parse_expected_messages(case["steps"])
        recovery = [Message("REDIS_PRIMARY_STALE", case["recovers_from"])] if "recovers_from" in case else []
        assert describe_recovery_from_replica(want, have) == recovery
        assert any(step.get("carry") for step in steps) == case.get("snapshot", False)
        for step, (_code, *values) in zip(steps, case["steps"]):
            assert_lists_every_detail(values, step, want)
    assert (want, have) == untouched


@pytest.mark.parametrize(
    ("force_restart", "with_file", "operations"),
    [(False, True, ["write", "restart"]), (False, False, ["restart"]), (True, True, ["restart"])],
)
def test_restart_steps_include_only_writing_redis_conf_and_restarting_redis(force_restart, with_file, operations):
    """The previous phase has applied the other steps, or reported them in check mode."""
    want = {**make_converged_instance()[0], "force_restart": force_restart}
    steps = [{"do": "set", "want": {}}, {"do": "write", "path": want["conf"]["path"]}, {"do": "restart"}]
    steps += [{"do": "write", "path": "/etc/other"}]
    assert [step["do"] for step in select_restart_steps(steps, want, with_file)] == operations
    assert select_restart_steps(steps[:2], want, with_file) == []


def test_diff_shows_changes_without_secrets():
    want, have = make_converged_instance()
    conf, unit = want["conf"], want["files"][0]
    conf["content"] = "requirepass new\nport 1\n"
    have["files"][conf["path"]]["text"] = "requirepass old\n"
    steps = [
        {"do": "write", "path": conf["path"], "appendonly": "no"},
        {"do": "start", "unit": want["unit"]},
        {"do": "set", "have": {"hz": "1", "requirepass": "old"}, "want": {"hz": "2", "requirepass": "new"}},
        # The same file again, and a file to remove.
        {"do": "write", "path": conf["path"]},
        {"do": "remove", "path": unit["path"]},
    ]
    conf_diff, unit_diff, server_diff = build_diffs(steps, {**want, "files": [{**unit, "absent": True}]}, have)
    assert (conf_diff["before"], conf_diff["after"]) == ("requirepass (hidden)\n", "requirepass (hidden)\nport 1\n")
    assert (unit_diff["before_header"], unit_diff["before"], unit_diff["after"]) == (unit["path"], "u\n", "")
    assert server_diff == {
        "before_header": "running server",
        "after_header": "running server",
        "before": "hz 1\nrequirepass (hidden)\n",
        "after": "hz 2\nrequirepass (hidden)\n",
    }
    assert build_diffs([], want, have) == []


def test_warns_about_a_wrong_sysctl_only_in_a_container_where_the_role_cannot_set_it():
    want, have = make_converged_instance()
    have = {**have, "risks": [], "kernel": {"vm.overcommit_memory": "0"}}
    assert list_operator_warnings(want, have) == []
    assert list_operator_warnings(want, {**have, "container": True}) == [
        Message("HOST_KERNEL_PARAMETER_UNMANAGED", ["vm.overcommit_memory", 0, 1])
    ]
