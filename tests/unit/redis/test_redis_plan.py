"""The instance planner. The cases are in cases/redis/instance.

`spec` and `state` override an instance without drift. `steps` and `refused` are the expected messages, as
[CODE, value, ...]; `snapshot` expects a restart that saves the keys first. `deployment` makes the instance one of two
replicas, and can override the declared deployment (`is`) and its observed state (`view`).
"""

import copy
from dataclasses import replace

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import records, safety
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.host.files import Diff
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.module_utils.redis import current_primary, topology
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import steps
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.apply import build_diffs
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.drift import list_operator_warnings
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.plan import (
    plan_instance_changes,
    select_restart_steps,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.replication_risks import (
    describe_recovery_from_replica,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.restarts import RestartReason
from case_files import Cases
from converged_instance import CONF, DROP_IN, SETTINGS, load_instance, make_converged_instance
from deep_merge import deep_merge
from messages import Message, parse_expected_messages, raises

CASES = Cases("redis/instance", "spec", "state", "deployment", "steps", "snapshot", "recovers_from", "refused")


def add_deployment(case, spec, state):
    """If the case has `deployment`, make the instance a synchronized replica in a deployment of three."""
    if "deployment" not in case:
        return spec, state
    nodes = [{"host": name, "address": f"10.0.0.{number}", "port": 6379} for number, name in enumerate("abc", start=1)]
    a, b, c = (f"{node['address']} 6379" for node in nodes)
    data = {"offset": 100, "keys": 7, "replication_id": "one", "previous_id": "none", "run_id": "p"}
    primary = {**data, "role": "primary", "replicas": [b, c]}
    replica = {**data, "role": "replica", "upstream": a, "is_link_up": True}
    deployment = {"name": "cache", "mode": "replication", "me": b, "initial": a, "nodes": nodes}
    deployment = deep_merge(deployment, case["deployment"].get("is", {}))
    view = deep_merge({"nodes": {a: primary, b: replica, c: replica}}, case["deployment"].get("view", {}))
    view["nodes"] = {
        endpoint: node if node.get("is_reachable", True) else {"is_reachable": False, "error": node.get("error")}
        for endpoint, node in view["nodes"].items()
    }
    own = view["nodes"][deployment["me"]]
    decision = current_primary.determine_primary(
        records.load(topology.Deployment, deployment), records.load(topology.View, view)
    )
    members = {"replication": own if "role" in own else None, "view": view, "decision": decision}
    return {**spec, "deployment": deployment}, {**state, **members, "replicaof": a}


def load_case(case):
    spec, state = add_deployment(case, *make_converged_instance())
    spec, state = deep_merge(spec, case.get("spec", {})), deep_merge(state, case.get("state", {}))
    if "content" in spec["conf"]:
        spec["conf"]["secret_content"] = spec["conf"].pop("content")
    if spec.get("certificate"):
        spec["certificate"] |= {"certificate": "/server.crt", "key": "/server.key"}
    return load_instance(spec, {**state, "current": state["running"] or state["on_disk"] or SETTINGS})


@pytest.mark.parametrize(
    ("version", "tls", "is_replicated", "is_affected"),
    [
        ("8.1.0", "yes", True, True),
        ("8.1.3", "yes", True, True),
        ("8.1.4", "yes", True, False),
        ("8.0.2", "yes", True, False),
        ("8.1.1", "no", True, False),
        ("8.1.1", "yes", False, False),
    ],
)
def test_warns_of_a_valkey_release_whose_tls_replication_can_stop(version, tls, is_replicated, is_affected):
    spec, state = load_case({})
    spec = replace(spec, deployment=topology.Deployment("cache", "replication", []) if is_replicated else None)
    state = replace(state, version="9.0.0", running_version=version, wanted={**state.wanted, "tls-replication": tls})
    assert list_operator_warnings(spec, state) == [Message("REDIS_TLS_REPLICATION_BUG", version, "8.1.4")] * is_affected


def test_warns_about_acl_file_risks_and_unmanaged_kernel_parameters():
    """The role manages neither the kernel of a container nor the contents of an ACL file."""
    spec, state = load_case({})
    state = replace(state, kernel={}, acl_warnings=[Finding("SOME_RISK", "a risk")])
    assert list_operator_warnings(spec, state) == [Message("SOME_RISK")]
    state = replace(state, is_container=True)
    assert list_operator_warnings(spec, state) == [
        Message("SOME_RISK"),
        Message("HOST_KERNEL_PARAMETER_UNMANAGED", ["vm.overcommit_memory", 1]),
    ]
    assert list_operator_warnings(spec, replace(state, kernel={"vm.overcommit_memory": "1"})) == [Message("SOME_RISK")]


def test_reports_the_kernel_settings_and_the_users_that_outlast_their_variable():
    spec, state = load_case({})
    sysctl = replace(spec.files[0], path="/etc/sysctl.d/60-redis.conf", absent=True)
    state = replace(state, files={sysctl.path: state.files[CONF]}, is_default_user_enabled=False)
    assert list_operator_warnings(replace(spec, files=[sysctl]), state) == [
        Message("HOST_KERNEL_PARAMETERS_KEPT", "redis_tune_kernel"),
        Message("ACL_REPLACEMENT_USERS_KEPT", "redis_default_user"),
    ]


def assert_lists_every_detail(values, step, spec):
    """A Message ignores additional values, so check that the step does no more than the case lists."""
    if isinstance(step, steps.SetConfig):
        assert list(step.after) == [directive for directive, _old, _new in values]
    elif isinstance(step, steps.WriteConfig):
        assert [*filter(None, (step.path, step.replicaof, step.appendonly))] == values
    elif isinstance(step, steps.WriteFile):
        assert [step.file.path] == values
    elif isinstance(step, (steps.Restart, steps.PendingRestart)):
        _unit, *reasons = values
        assert len(step.reasons) == len(reasons) + spec.force_restart


@CASES.each
def test_redis_instance_plan_has_the_expected_steps_or_refusals(case_name):
    case = CASES.read(case_name)
    spec, state = load_case(case)
    untouched = copy.deepcopy((spec, state))
    if "refused" in case:
        with raises(Refused, *case["refused"]):
            safety.refuse_unconfirmed_risks(plan_instance_changes(spec, state), spec, state, spec.confirm)
    else:
        planned = plan_instance_changes(spec, state)
        safety.refuse_unconfirmed_risks(planned, spec, state, spec.confirm)
        assert planned == parse_expected_messages(case["steps"])
        recovery = [Message("REDIS_PRIMARY_STALE", case["recovers_from"])] if "recovers_from" in case else []
        assert describe_recovery_from_replica(spec, state) == recovery
        saves_first = any(isinstance(step, steps.Restart) and step.save_first for step in planned)
        assert saves_first == case.get("snapshot", False)
        for step, (_code, *values) in zip(planned, case["steps"]):
            assert_lists_every_detail(values, step, spec)
    assert (spec, state) == untouched


@pytest.mark.parametrize(
    ("force_restart", "with_file", "types"),
    [(False, True, [steps.WriteConfig, steps.Restart]), (False, False, [steps.Restart]), (True, True, [steps.Restart])],
)
def test_restart_steps_include_only_writing_redis_conf_and_restarting_redis(force_restart, with_file, types):
    """The previous phase has applied the other steps, or reported them in check mode."""
    spec, _state = load_case({"spec": {"force_restart": force_restart}})
    planned = [steps.SetConfig({}, {}), steps.WriteConfig(CONF), steps.Restart(spec.unit, [])]
    planned += [steps.WriteFile(spec.files[0])]
    assert [*map(type, select_restart_steps(planned, spec, with_file))] == types
    assert select_restart_steps(planned[:2], spec, with_file) == []


def test_diff_keeps_the_primary_and_the_users_that_a_run_keeps():
    old = "port 2\nreplicaof 192.0.2.1 6379\nuser other on >secret\n"
    spec, state = load_case({"spec": {"conf": {"content": "port 1\n"}}, "state": {"files": {CONF: {"text": old}}}})
    [diff] = build_diffs([steps.WriteConfig(CONF)], spec, state)
    assert diff.after == "port 1\nreplicaof 192.0.2.1 6379\nuser (hidden)\n"


def test_diff_shows_changes_without_secrets():
    spec, state = load_case(
        {
            "spec": {"conf": {"content": "requirepass new\nport 1\n"}},
            "state": {"files": {CONF: {"text": "requirepass old\n"}}},
        }
    )
    planned = [
        steps.WriteConfig(CONF, appendonly="no"),
        steps.Start(spec.unit),
        steps.SetConfig({"hz": "1", "requirepass": "old"}, {"hz": "2", "requirepass": "new"}),
        # The same file again, and a file to remove.
        steps.WriteConfig(CONF),
        steps.RemoveFile(replace(spec.files[0], absent=True)),
    ]
    assert build_diffs(planned, spec, state) == [
        Diff(CONF, CONF, "requirepass (hidden)\n", "requirepass (hidden)\nport 1\n"),
        Diff(DROP_IN, DROP_IN, "u\n", ""),
        Diff("running server", "running server", "hz 1\nrequirepass (hidden)\n", "hz 2\nrequirepass (hidden)\n"),
    ]
    assert build_diffs([], spec, state) == []


def test_warns_about_a_wrong_sysctl_only_in_a_container_where_the_role_cannot_set_it():
    spec, state = load_case({"state": {"kernel": {"vm.overcommit_memory": "0"}}})
    assert list_operator_warnings(spec, state) == []
    assert list_operator_warnings(spec, replace(state, is_container=True)) == [
        Message("HOST_KERNEL_PARAMETER_UNMANAGED", ["vm.overcommit_memory", 0, 1])
    ]


def test_restart_reasons_identify_endpoint_changes_and_contain_no_secrets():
    names = ("port", "tls-port", "bind", "announce-port", "databases", "tls-protocols")
    assert [name for name in names if RestartReason.for_setting(name, "1", "2").changes_endpoint] == [*names[:4]]
    assert not RestartReason("/etc/systemd/system/redis-server@port-a.service.d/cistern.conf").changes_endpoint
    assert "sesame" not in repr(RestartReason.for_setting("requirepass", "sesame", "sesame2"))
