"""An operation inspects and changes only the servers of its target."""

import dataclasses

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.facts import Facts
from ansible_collections.cistern.core.plugins.module_utils.host.packages import Package
from ansible_collections.cistern.core.plugins.module_utils.redis.inspection.spec import RedisObservation
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel.results import SentinelReport
from ansible_collections.cistern.core.plugins.plugin_utils.redis import deployments, host_selection, scope
from messages import Message
from redis_specs import build_observation, build_spec

# b owns the Sentinels of the machines that it shares with a, because it is listed first and has other settings for
# them. c is standalone on one of these machines, and d is elsewhere.
HOSTS = {
    f"{name}{number}": {"redis_deployment": name, "redis_mode": mode, "ansible_host": f"192.0.2.{number}"}
    | ({"redis_sentinel_port": 26380} if name == "b" else {})
    for name, mode, numbers in (
        ("b", "sentinel", "123"),
        ("a", "sentinel", "123"),
        ("c", "standalone", "1"),
        ("d", "standalone", "4"),
    )
    for number in numbers
}
A, B = ["a1", "a2", "a3"], ["b1", "b2", "b3"]


@pytest.mark.parametrize("target", ["a", "a2", "a1, a2"])
def test_scope_has_the_instances_and_sentinels_of_the_target(target):
    assert scope.select_scope(build_spec(HOSTS), target) == scope.Scope(["a"], A, B, A + B)


@pytest.mark.parametrize("target", ["", "unknown"])
def test_invalid_target_has_no_scope(target):
    assert scope.select_scope(build_spec(HOSTS), target) is None


def test_removal_includes_the_host_that_takes_over_a_sentinel():
    spec = build_spec(HOSTS)
    found = scope.select_scope(spec, "b3", deployments.plan_removal(spec, ["b3"]).spec)
    assert found.deployments == ["b"] and "a3" in found.sentinels


def test_removal_includes_the_monitor_of_a_deployment_that_loses_a_sentinel():
    spec = build_spec(HOSTS, {name: HOSTS[name] for name in B})
    found = scope.select_scope(spec, "b3", deployments.plan_removal(spec, ["b3"]).spec)
    assert (found.deployments, found.instances) == (["b", "a"], B)


def test_selects_the_sentinel_but_not_the_instance_of_another_deployments_host():
    spec = build_spec(HOSTS)
    observed = dict.fromkeys(A + B, build_observation(needs_changes={"instance": True, "sentinel": True}))
    selected = host_selection.select_hosts(spec, {"a": deployments.build_deployments(spec)["a"]}, observed)
    assert (selected.instances, selected.sentinels) == (A, B)


OUTDATED = RedisObservation(Facts(packages={"redis-tools": Package("5:7.0.15-1", hold=False)}))
NEW_LOGIN = dataclasses.replace(build_observation(), sentinel=SentinelReport(affects_clients=True))


@pytest.mark.parametrize(
    ("observed", "together"), [({"a1": OUTDATED}, "a,b,c"), ({"b1": NEW_LOGIN}, "a,b")], ids=["packages", "sentinel"]
)
def test_refuses_a_change_of_something_shared_until_the_target_names_all_users(observed, together):
    spec = build_spec(HOSTS, redis_version="8.0")

    def check(target):
        return list(scope.find_shared_changes(spec, scope.select_scope(spec, target), observed, "redis_upgrade"))

    assert check("a") == [Message("REDIS_TARGET_SHARES_CHANGE", f"cistern_target={together}")]
    assert check(together) == check("d") == []


def test_rotation_warns_about_other_deployments_with_the_same_password():
    own = {name: {**each, "redis_password": "ab" if name in A + B else name} for name, each in HOSTS.items()}
    spec = build_spec(own)
    warnings = scope.warn_about_unrotated_passwords(spec, scope.select_scope(spec, "a"))
    assert list(warnings) == [Message("REDIS_ROTATION_OTHERS_SKIPPED", "cistern_target=a,b")]
