"""The checks before a Redis upgrade, the choice of its hosts, and the statement about rollback."""

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.redis import deployments, host_selection, schema, upgrade
from ansible_collections.cistern.core.plugins.plugin_utils.redis.instance import Instance
from messages import Message


def make_instance(name, machine=None, **variables):
    values = {"redis_deployment": "cache", "redis_mode": "sentinel", "redis_version": "8.0", **variables}
    return Instance(name, (machine or name, 22), values, {}, {}, **schema.load_default_redis_settings())


def observe(version="7.0.15", role="replica", installed=None):
    packages = {"redis-server": {"version": f"5:{installed or version}-1", "hold": False}}
    return {"facts": {"packages": packages}, "instance": {"version": version, "role": role, "restart_risks": []}}


def describe_deployments(instances, sentinel_hosts=()):
    return deployments.build_deployments(instances, sentinel_hosts, schema.load_role_argument_spec())


def plan(observed=None, own=None, **variables):
    """Plan the upgrade of the primary a and the replicas b and c. `own` is {host: variables}."""
    instances = [make_instance(name, **variables | (own or {}).get(name, {})) for name in "abc"]
    observed = {"a": observe(role="primary"), "b": observe(), "c": observe(), **(observed or {})}
    return upgrade.plan_upgrades(instances, describe_deployments(instances), observed)


@pytest.mark.parametrize("version", ["", "7.0", "7.0.15", "6.2", "newest"])
def test_plans_no_upgrade_unless_redis_version_is_newer(version):
    assert plan(redis_version=version) == ({}, [], [])


@pytest.mark.parametrize(("version", "changes_format"), [("8.0", True), ("7.2.1", True), ("7.0.16", False)])
def test_only_a_new_series_changes_the_data_format(version, changes_format):
    upgrades, errors, warnings = plan(redis_version=version)
    assert upgrades == {"cache": {"version": version, "changes_format": changes_format, "needs_backup": False}}
    assert (errors, warnings) == ([], [Message("REDIS_UPGRADE_PENDING", "cache", version, "7.0.15")])


@pytest.mark.parametrize(("installed", "needs_backup"), [("7.0.15", True), ("8.0.2", False)])
def test_backup_precedes_the_installation_and_is_not_repeated_on_resume(installed, needs_backup):
    observed = {name: observe(installed=installed) for name in "abc"}
    assert plan(observed, redis_backup={"repository": "/srv/backup"})[0]["cache"]["needs_backup"] is needs_backup


@pytest.mark.parametrize(
    "arguments",
    [{"observed": {"c": None}}, {"own": {"c": {"redis_version": "7.0"}}}, {"own": {"c": {"redis_version": ""}}}],
    ids=["excluded", "older", "unpinned"],
)
def test_refuses_to_upgrade_a_primary_without_its_replica(arguments):
    assert plan(**arguments)[1] == [Message("REDIS_UPGRADE_PARTIAL", ["a", "8.0", "c"])]
    assert plan(**arguments, redis_version="7.0.16")[1] == []
    assert plan(**arguments, redis_mode="standalone")[1] == []


def test_allows_upgrading_only_a_replica():
    upgrades, errors, _warnings = plan({"a": None, "c": None})
    assert "cache" in upgrades and errors == []


def test_warns_once_about_each_changed_default_that_the_inventory_does_not_set():
    observed = {name: observe("6.2.14") for name in "abc"}
    channels = Message("REDIS_DEFAULT_CHANGED", "acl-pubsub-default", ["allchannels", "resetchannels"])
    diskless = Message("REDIS_DEFAULT_CHANGED", "repl-diskless-sync", ["no", "yes"])
    assert plan(observed)[2][1:] == [channels, diskless]
    assert plan(observed, redis_config={"repl-diskless-sync": False})[2][1:] == [channels]


@pytest.mark.parametrize(("role", "count"), [("replica", 1), ("primary", 2)])
def test_rollback_statement_names_an_upgraded_primary(role, count):
    observed = {"cache1": observe(), "cache2": observe("8.0.2", role)}
    text = upgrade.describe_progress_and_rollback(plan()[0]["cache"], ["cache1", "cache2", "cache3"], observed)
    assert text.count("cache2") == count and "cache3" in text


@pytest.mark.parametrize(
    ("variables", "errors"),
    [
        ({}, []),
        ({"redis_version": ""}, [Message("VAR_MISSING", "redis_version")]),
        ({"redis_restart_policy": "report"}, [Message("REDIS_UPGRADE_NEEDS_RESTART")]),
    ],
)
def test_upgrade_request_needs_a_version_and_restarts(variables, errors):
    instances = [make_instance("a", **variables), make_instance("z", redis_deployment="other", redis_version="")]
    assert list(upgrade.validate_upgrade_request(instances, "cache")) == errors


def test_upgrade_includes_sentinels_and_deployments_on_the_same_machines():
    standalone = {"redis_mode": "standalone"}
    instances = [
        *map(make_instance, "ab"),
        make_instance("shared", "a", redis_deployment="feed", **standalone),
        make_instance("feed2", redis_deployment="feed", **standalone),
        make_instance("unrelated", redis_deployment="other", **standalone),
    ]
    declared = describe_deployments(instances, [make_instance("sentinel1")])
    selected = host_selection.select_hosts_to_upgrade(instances, declared, "cache")
    assert selected == {"a", "b", "shared", "feed2", "sentinel1"}
