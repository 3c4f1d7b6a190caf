"""Resolving and validating the target of a removal."""

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.citus import node as citus_node
from ansible_collections.cistern.core.plugins.plugin_utils.citus import removal as citus_removal
from ansible_collections.cistern.core.plugins.plugin_utils.citus import schema as citus_schema
from messages import Message

OPTIONS = citus_schema.load_role_argument_spec()


def cluster():
    known = {"values": {"citus_database": "chat"}, "origins": {}, "broken": {}}
    return [
        citus_node.Node(name=name, coordinates=name == "db1", machine=(name, 22), **known)
        for name in ("db1", "db2", "db3")
    ]


@pytest.mark.parametrize(
    ("target", "gone"),
    [("db2", ["db2"]), ("chat", ["db1", "db2", "db3"]), ("db2, db3", ["db2", "db3"]), ("db9", []), ("", [])],
)
def test_citus_remove_selects_the_hosts_named_by_cistern_target(target, gone):
    assert citus_removal.select_hosts(cluster(), OPTIONS, target) == gone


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
    assert list(citus_removal.validate_target(cluster(), OPTIONS, target)) == [error]


@pytest.mark.parametrize("target", ["db3", "chat"])
def test_citus_remove_accepts_worker_or_database_as_target(target):
    assert list(citus_removal.validate_target(cluster(), OPTIONS, target)) == []


def test_removes_single_node_cluster_by_database_name():
    alone = cluster()[:1]
    assert citus_removal.select_hosts(alone, OPTIONS, "chat") == ["db1"]
    [error] = citus_removal.validate_target(alone, OPTIONS, "db9")
    assert error == Message("CITUS_REMOVE_TARGET_UNKNOWN", "db9", "chat")


def test_citus_remove_selects_no_hosts_if_the_inventory_has_no_cluster():
    assert citus_removal.select_hosts([], OPTIONS, "db2") == []
    assert list(citus_removal.validate_target([], OPTIONS, "db2")) == []


def test_citus_remove_reports_a_null_target_as_missing():
    assert citus_removal.select_hosts(cluster(), OPTIONS, None) == []
    assert list(citus_removal.validate_target(cluster(), OPTIONS, None)) == [
        Message("VAR_MISSING", "cistern_target", *CHOICES)
    ]
