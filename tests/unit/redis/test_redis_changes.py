"""Variables that change on an installed instance: the refusals, and the warnings about what remains."""

import itertools

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import installed
from ansible_collections.cistern.core.plugins.plugin_utils.redis import (
    changes,
    conf_template,
    deployments,
    machine_checks,
)
from messages import Message
from redis_specs import build_observation, build_spec

ADDRESS = "192.0.2.1"
INSTALLED = {"name": "", "deployment": "cache", "mode": "standalone", "ports": [6379], "bind": ["127.0.0.1"]}
CONVERSIONS = [("standalone", "replication"), ("standalone", "sentinel"), ("replication", "sentinel")]


def build(**variables):
    return build_spec({"a": {"ansible_host": ADDRESS, **variables}})


def observe(**fields):
    facts = {"usage": {"local_addresses": [ADDRESS]}}
    return {"a": build_observation({"installed": INSTALLED | fields}, facts=facts)}


@pytest.mark.parametrize("old, new", list(itertools.product(modes.NAMES, repeat=2)))
def test_mode_can_only_gain_replicas_or_sentinels(old, new):
    expected = [] if old == new or (old, new) in CONVERSIONS else [Message("REDIS_VARIABLE_FIXED", new, old)]
    assert changes.find_changes_of_fixed_variables(build(redis_mode=new), observe(mode=old)) == expected


@pytest.mark.parametrize(
    "other, declared, is_refused",
    [
        ({"name": "old"}, {}, True),
        ({"name": "old", "ports": [6380]}, {}, True),
        ({"name": "old", "deployment": "queue"}, {}, False),
        ({"name": "old"}, {"b": {"ansible_host": ADDRESS, "redis_instance": "old"}}, False),
    ],
)
def test_new_instance_is_refused_beside_one_of_its_deployment_that_left_the_inventory(other, declared, is_refused):
    spec = build_spec({"a": {"ansible_host": ADDRESS}, **declared})
    observed = {"a": build_observation({"other_installed": [INSTALLED | other]})}
    expected = [Message("REDIS_VARIABLE_FIXED", "redis_instance: old")] * is_refused
    assert changes.find_changes_of_fixed_variables(spec, observed) == expected


@pytest.mark.parametrize("port, is_refused", [(6379, True), (6380, False)])
def test_separate_plays_may_install_several_instances_with_the_default_deployment_name(port, is_refused):
    spec = build(redis_deployment="redis", redis_instance="second", redis_port=port)
    observed = {"a": build_observation({"other_installed": [INSTALLED | {"deployment": "redis"}]})}
    assert bool(changes.find_changes_of_fixed_variables(spec, observed)) == is_refused


@pytest.mark.parametrize(
    "mode, bind, is_refused",
    [
        ("standalone", ["127.0.0.1", "-::1"], False),
        ("standalone", ["127.0.0.1", ADDRESS], True),
        # redis_address has changed.
        ("replication", ["127.0.0.1", "192.0.2.9"], False),
        ("replication", [ADDRESS, "192.0.2.9"], True),
        ("replication", ["0.0.0.0"], True),
    ],
)
def test_deleting_redis_bind_must_not_close_an_address(mode, bind, is_refused):
    observed = observe(mode=mode, bind=bind)
    expected = [Message("REDIS_BIND_DELETED", "redis_bind", *bind)] * is_refused
    assert changes.find_listener_errors(build(redis_mode=mode), observed) == expected
    explicit = ["127.0.0.1"] if mode == "standalone" else ["127.0.0.1", ADDRESS]
    assert changes.find_listener_errors(build(redis_mode=mode, redis_bind=explicit), observed) == []


@pytest.mark.parametrize("variable", ["redis_bind", "redis_sentinel_bind"])
@pytest.mark.parametrize(
    "bind, others, is_refused",
    [
        (["127.0.0.1", "192.0.2.9"], {}, True),
        (["127.0.0.1"], {"redis_address": "203.0.113.1"}, True),
        (["0.0.0.0"], {}, False),
        # NAT and port mapping
        (["192.0.2.9"], {"redis_address": "203.0.113.1"}, False),
        (["192.0.2.9"], {"redis_announce_port": 1, "redis_sentinel_announce_port": 2}, False),
    ],
)
def test_member_must_listen_on_the_address_that_it_announces(variable, bind, others, is_refused):
    spec = build(redis_mode="sentinel", **{variable: bind}, **others)
    expected = [Message("REDIS_ADDRESS_NOT_BOUND", variable, *bind)] * is_refused
    assert changes.find_listener_errors(spec, observe(mode="sentinel")) == expected


@pytest.mark.parametrize(
    "report, fields, expected",
    [
        ({"tls": "off"}, {}, []),
        ({"tls": "both"}, {}, [Message("TLS_FILES_KEPT", "/etc/ssl/cistern-redis/cache")]),
        ({"tls": "required"}, {}, []),
        ({}, {"needs_changes": {"backup_left": True}}, [Message("BACKUP_DISABLED", "redis_backup")]),
        ({}, {"facts": {"programs": ["/etc/cistern/cache-warm-redis.json"]}}, [Message("CACHE_DISABLED")]),
        ({}, {"facts": {"programs": ["/etc/cistern/cache-warm-redis-other.json"]}}, []),
    ],
)
def test_disabling_a_feature_reports_what_remains(report, fields, expected):
    spec, observed = build(), {"a": build_observation(report, **fields)}
    assert changes.warn_of_leftovers(spec, deployments.build_deployments(spec, observed), observed) == expected


def test_reads_the_deployment_from_the_header_of_a_custom_template():
    found = installed.parse_installed_instance("", conf_template.HEADER.format("cache") + "port 6379\n", "")
    assert (found.deployment, found.mode, found.ports) == ("cache", "standalone", [6379])


def test_ignores_a_file_that_is_not_cisterns_and_values_that_an_operator_must_not_paste():
    assert installed.parse_installed_instance("", "port 6379\n", "") is None
    text = "# Written by Cistern for the deployment {{x}}.\nbind '{{x}}' ::1\nport ²\nreplica-announce-ip '{{x}}'\n"
    assert "{{" not in repr(installed.parse_installed_instance("", text, ""))


@pytest.mark.parametrize("bind, is_refused", [([ADDRESS], False), ([ADDRESS, "192.0.2.9"], True), (["0.0.0.0"], True)])
def test_deleting_redis_sentinel_bind_must_not_close_an_address(bind, is_refused):
    observed = {"a": build_observation(sentinel={"bind": bind})}
    expected = [Message("REDIS_BIND_DELETED", "redis_sentinel_bind", *bind)] * is_refused
    assert changes.find_listener_errors(build(redis_mode="sentinel"), observed) == expected
    assert changes.find_listener_errors(build(redis_mode="sentinel", redis_sentinel_bind=[ADDRESS]), observed) == []


@pytest.mark.parametrize(
    "other, is_refused", [("one.example", False), ("two.example", True), ("me:secret@two.example", True)]
)
def test_instances_of_a_machine_need_one_apt_repository(other, is_refused):
    uris = {"a": "one.example", "b": other}
    hosts = {name: {"redis_apt_repository": {"uri": f"https://{uri}"}} for name, uri in uris.items()}
    spec = build_spec(hosts, ansible_host=ADDRESS, redis_package_source="repository")
    found = [*machine_checks.check_shared_variables(spec)]
    assert found == [Message("VAR_DIFFERS_BETWEEN_HOSTS", "https://one.example", "https://two.example")] * is_refused
    assert "secret" not in str(found)
