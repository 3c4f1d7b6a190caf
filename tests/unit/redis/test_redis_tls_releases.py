"""Replication over TLS does not start on the Valkey releases in which it can stall, unless it is confirmed."""

import pytest
import redis_specs
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.common.check import build_failure_result
from ansible_collections.cistern.core.plugins.plugin_utils.redis.check import Check, Request
from messages import Message

DEBIAN_13 = "8.1.1+dfsg1-3+deb13u3"
REPOSITORY = {"redis_package_source": "repository", "redis_apt_repository": {"uri": "https://apt.example.com"}}


def new(offered=DEBIAN_13, release="trixie"):
    return redis_specs.build_observation(facts={"offered": offered, "release": release})


def member(tls, installed=DEBIAN_13, running="8.1.1", mode="sentinel", package="valkey-server", **report):
    files = {"name": "", "deployment": "cache", "mode": mode, "ports": [6379], "bind": []}
    facts = {"packages": {package: {"version": installed, "hold": True}}}
    return redis_specs.build_observation({"tls": tls, "version": running, "installed": files, **report}, facts=facts)


def list_refusals(observed, request=None, own=(), **variables):
    hosts = {f"host{number}": {"ansible_host": f"192.0.2.{number}"} for number in range(1, len(observed) + 1)}
    for host, values in zip(hosts.values(), own):
        host |= values
    shared = {"redis_mode": "sentinel", "redis_tls": "required", "redis_flavor": "valkey", **variables}
    sentinels = hosts if shared["redis_mode"] == "sentinel" else {}
    result = redis_specs.check(redis_specs.build_inventory(hosts, sentinels, **shared))
    registers = {
        host: {"__redis_check": result, **({"__redis_observed": records.dump(each)} if each else {})}
        for host, each in zip(hosts, observed)
    }
    inventory = redis_specs.build_inventory(hosts, sentinels, registers=registers, **shared)
    found = Check(inventory, Request(machines=True, **request or {})).find_problems()
    return [each for each in found if each.code == "REDIS_TLS_REPLICATION_BUG" and each.is_critical]


PRIMARY, REPLICA = (member("required", mode="cluster", role=role) for role in ("primary", "replica"))
REFUSED = {
    "first replicas of a TLS cluster": ([PRIMARY] * 3 + [new()] * 3, {"redis_mode": "cluster"}),
    "new deployment": ([new()] * 3, {}),
    "new deployment without package lists": ([new(offered="")] * 3, {}),
    "pinned series": ([new(offered="")] * 3, {"redis_version": "8.1"}),
    "replication mode": ([new()] * 2, {"redis_mode": "replication"}),
    "cluster with replicas": ([new()] * 6, {"redis_mode": "cluster"}),
    "first step of a rollout": ([member("off")] * 3, {}),
    "second step of a rollout": ([member("both")] * 3, {}),
    "upgraded but not restarted": ([member("off", installed="8.1.4-1")] * 3, {}),
    "first replica of a TLS server": ([member("required", mode="standalone"), new()], {"redis_mode": "replication"}),
    "one affected member": ([member("off", "9.0.0-1", "9.0.0")] * 2 + [member("off")], {}),
}
ACCEPTED = {
    "replaced cluster replica": ([PRIMARY] * 3 + [REPLICA] * 2 + [new()], {"redis_mode": "cluster"}),
    "cluster replicas not inspected": ([PRIMARY] * 3 + [None] * 3, {"redis_mode": "cluster"}),
    "stopped cluster": ([member("required", running=None, mode="cluster")] * 6, {"redis_mode": "cluster"}),
    "fixed release": ([new("8.1.4-1")] * 3, {}),
    "earlier series": ([new("8.0.1+dfsg1-1~bpo12+1", "bookworm")] * 3, {}),
    "another system without package lists": ([new("", "noble")] * 3, {}),
    "own repository": ([new("")] * 3, REPOSITORY),
    "Redis without package lists": ([new("")] * 3, {"redis_flavor": "redis"}),
    "plaintext replication": ([new()] * 3, {"redis_tls": "both"}),
    "standalone": ([new()], {"redis_mode": "standalone"}),
    "cluster without replicas": ([new()] * 3, {"redis_mode": "cluster", "redis_cluster_replicas": 0}),
    "in use": ([member("required")] * 3, {}),
    "last step of a rollout": ([member("linked")] * 3, {}),
    "stopped": ([member("required", running=None)] * 3, {}),
    "replaced machine": ([member("required")] * 2 + [new()], {}),
    "inspection ended early": ([member("", running=None, health=None)] * 3, {}),
}


@pytest.mark.parametrize("case", REFUSED)
def test_refuses_to_start_replication_over_tls(case):
    observed, variables = REFUSED[case]
    expected = Message("REDIS_TLS_REPLICATION_BUG", "8.1.1", "8.1.4", "cistern_confirm=cache")
    assert list_refusals(observed, **variables) == [expected]
    assert list_refusals(observed, {"confirmed": ["other"]}, **variables) == [expected]
    assert list_refusals(observed, {"confirmed": ["cache"]}, **variables) == []


@pytest.mark.parametrize("case", ACCEPTED)
def test_accepts_a_run_that_adds_no_exposure(case):
    observed, variables = ACCEPTED[case]
    assert list_refusals(observed, **variables) == []


def test_refuses_to_migrate_redis_with_tls_to_an_affected_release():
    redis = member("required", "5:7.0.15-1", "7.0.15", package="redis-server")
    assert list_refusals([redis, redis, new()], own=[{"redis_flavor": "redis"}] * 2)


def test_refusal_is_listed_as_a_risk_to_the_data():
    result = build_failure_result(list_refusals([new()] * 3), inspected=["host1", "host2", "host3"])
    assert list(result["validation_errors"]) == [Message("DATA_AT_RISK")]


def test_operation_is_not_refused_because_it_keeps_the_tls_level():
    assert list_refusals([member("both")] * 3, {"operation": "redis_restart", "target": "cache"}) == []
