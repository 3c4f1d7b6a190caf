"""The checks before a Redis upgrade, the choice of its hosts, and the statement about rollback."""

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.redis import upgrade
from ansible_collections.cistern.core.plugins.plugin_utils.redis.result import Upgrade
from messages import Message
from redis_specs import build_observation, build_spec, split_findings

USUAL = {"redis_mode": "sentinel", "redis_version": "8.0"}


def observe(version="7.0.15", role="replica", installed=None):
    packages = {"redis-server": {"version": f"5:{installed or version}-1"}}
    return build_observation({"version": version, "role": role}, facts={"packages": packages})


def plan(observed=None, own=None, **variables):
    """Return (upgrades, errors, warnings) for the primary a and the replicas b and c. `own` is {host: variables}."""
    spec = build_spec({name: (own or {}).get(name) for name in "abc"}, **USUAL | variables)
    observed = {"a": observe(role="primary"), "b": observe(), "c": observe(), **(observed or {})}
    upgrades, findings = upgrade.plan_upgrades(spec, observed)
    return upgrades, *split_findings(findings)


@pytest.mark.parametrize("version", ["", "7.0", "7.0.15", "6.2", "newest"])
def test_plans_no_upgrade_unless_redis_version_is_newer(version):
    assert plan(redis_version=version) == ({}, [], [])


@pytest.mark.parametrize(("version", "changes_format"), [("8.0", True), ("7.2.1", True), ("7.0.16", False)])
def test_only_a_new_series_changes_the_data_format(version, changes_format):
    upgrades, errors, warnings = plan(redis_version=version)
    assert upgrades == {"cache": Upgrade(version, changes_format, needs_backup=False)}
    assert (errors, warnings) == ([], [Message("REDIS_UPGRADE_PENDING", "cache", version, "7.0.15")])


@pytest.mark.parametrize(("installed", "needs_backup"), [("7.0.15", True), ("8.0.2", False)])
def test_backup_precedes_the_installation_and_is_not_repeated_on_resume(installed, needs_backup):
    observed = {name: observe(installed=installed) for name in "abc"}
    assert plan(observed, redis_backup={"repository": "/srv/backup"})[0]["cache"].needs_backup is needs_backup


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
    spec = build_spec({"a": variables, "z": {"redis_deployment": "other", "redis_version": ""}}, **USUAL)
    assert list(upgrade.validate_upgrade_request(spec, "cache")) == errors
