"""Resolving and validating the target of an operation."""

import citus_specs
import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.citus import targets
from messages import Message


def cluster(hosts=("db1", "db2", "db3")):
    return citus_specs.build_cluster(dict.fromkeys(hosts))


def select(target, found=None):
    found = found or cluster()
    return targets.select_hosts(found.nodes, found.database, target)


def validate(target, found=None):
    return [*targets.validate_target(found or cluster(), "citus_remove", target)]


@pytest.mark.parametrize(
    ("target", "gone"),
    [("db2", ["db2"]), ("chat", ["db1", "db2", "db3"]), ("db2, db3", ["db2", "db3"]), ("db9", []), ("", [])],
)
def test_citus_remove_selects_the_hosts_named_by_cistern_target(target, gone):
    assert select(target) == gone


CHOICES = ("db2, db3", "chat")


@pytest.mark.parametrize(
    ("target", "error"),
    [
        ("", Message("VAR_MISSING", "cistern_target", *CHOICES)),
        ("db1", Message("CITUS_COORDINATOR_NOT_REMOVABLE", "cistern_target", "db1", *CHOICES)),
        ("db9", Message("CITUS_REMOVE_TARGET_UNKNOWN", "cistern_target", "db9", *CHOICES)),
    ],
)
def test_citus_remove_rejects_invalid_target(target, error):
    assert validate(target) == [error]


@pytest.mark.parametrize("target", ["db3", "chat"])
def test_citus_remove_accepts_worker_or_database_as_target(target):
    assert validate(target) == []


def test_removes_single_node_cluster_by_database_name():
    alone = cluster(["db1"])
    assert select("chat", alone) == ["db1"]
    [error] = validate("db9", alone)
    assert error == Message("CITUS_REMOVE_TARGET_UNKNOWN", "db9", "chat")


def test_citus_remove_selects_no_hosts_if_the_inventory_has_no_cluster():
    assert select("db2", cluster([])) == []
    assert validate("db2", cluster([])) == []


def test_citus_remove_reports_a_null_target_as_missing():
    assert select(None) == []
    assert validate(None) == [Message("VAR_MISSING", "cistern_target", *CHOICES)]


@pytest.mark.parametrize(
    ("operation", "target", "codes"),
    [
        ("citus_restart", "db1, db2", []),
        ("citus_restart", "chat", []),
        ("citus_restart", "db3", ["CITUS_TARGET_EXCLUDED"]),
        ("citus_restart", "db9", ["CITUS_TARGET_REQUIRED"]),
        ("citus_switchover", "db1", ["CITUS_HA_REQUIRED"]),
        ("citus_rebalance", "", []),
        ("citus_rebalance", "db1", ["CITUS_TARGET_REQUIRED"]),
        ("citus_rotate", "", ["CITUS_TARGET_REQUIRED"]),
        ("citus_upgrade", "chat", []),
    ],
)
def test_validates_the_target_of_each_operation(operation, target, codes):
    assert [error.code for error in targets.validate_target(cluster(), operation, target, {"db3"})] == codes
