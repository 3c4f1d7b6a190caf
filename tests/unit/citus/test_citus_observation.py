"""Deciding from its observed state whether a node needs changes."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.server.state import DatabaseState
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.certificate import EXPIRED
from ansible_collections.cistern.core.plugins.module_utils.host.packages import Package
from ansible_collections.cistern.core.plugins.plugin_utils.citus import observation
from deep_merge import deep_merge

REQUIRED = {
    "is_present": True,
    "start_file": "/etc/postgresql/17/citus/start.conf",
    "packages": {"required": ["citus"], "held": ["citus"], "hold": True},
    "owner": "chat_app",
    "observers": ["cistern_exporter"],
}
DATABASE = {
    "exists": True,
    "owner": "chat_app",
    "role": {"active": "chat_app", "next": "chat_app", "is_converged": True},
    "extensions": {"citus": {"name": "citus", "installed_version": "13.2-1"}},
    "observers": ["cistern_exporter"],
}
FACTS = {"packages": {"citus": {"version": "13.2", "hold": True}}}
FILE = {"owner": "postgres", "group": "postgres", "mode": "0644", "sha256": ""}


def detect_changes(change=None, required=None, **parts):
    """`change` overrides the node's report and, in its key `facts`, the host's facts."""
    node = deep_merge({"differs": False, "database": DATABASE, "facts": FACTS}, change or {})
    result = {"facts": node.pop("facts"), "node": node, **parts}
    return observation.decide_changes(result, {"node": {**REQUIRED, **(required or {})}})["node"]


def has_database_drift(database, observers):
    return observation.has_database_drift(records.load(DatabaseState, database), "chat_app", observers)


def test_converged_node_needs_no_changes():
    assert detect_changes() is False
    assert detect_changes(cluster={"differs": False}, tables=None) is False


@pytest.mark.parametrize(
    "change",
    [
        {"differs": True},
        {"tls": {"renewal": records.dump(EXPIRED)}},
        {"facts": {"packages": {"citus": {"hold": False}}}},
        {"database": {"exists": False}},
        {"database": {"owner": "postgres"}},
        {"database": {"role": None}},
        {"database": {"role": {"is_converged": False}}},
        {"database": {"extensions": {"citus": {"installed_version": None}}}},
        {"database": {"observers": []}},
        {"database": {"observers": ["another"]}},
    ],
    ids=str,
)
def test_each_kind_of_drift_marks_a_citus_node_as_needing_changes(change):
    assert detect_changes(change)


def test_detects_missing_extension_or_monitoring_role():
    assert has_database_drift({**DATABASE, "extensions": {}}, [])
    assert not has_database_drift({**DATABASE, "observers": []}, [])
    unknown = {name: value for name, value in DATABASE.items() if name != "observers"}
    assert has_database_drift(unknown, ["cistern_exporter"])


@pytest.mark.parametrize(
    ("installed", "held", "hold", "differs"),
    [
        ({"citus": True, "postgresql": False}, ["citus"], True, False),
        # One of the two packages is missing.
        ({"citus": True}, ["citus"], True, True),
        ({"citus": True, "postgresql": False}, ["citus", "postgresql"], True, True),
        ({"citus": True, "postgresql": False}, ["citus"], False, True),
        ({"citus": False, "postgresql": False}, ["citus", "postgresql"], False, False),
        # An unrelated package is on hold.
        ({"citus": False, "postgresql": False, "other": True}, ["citus"], False, False),
    ],
)
def test_detects_missing_packages_and_wrong_apt_hold_states(installed, held, hold, differs):
    installed = {name: Package("1", is_held) for name, is_held in installed.items()}
    assert observation.Packages(["citus", "postgresql"], held, hold).has_drift(installed) is differs


def test_lists_packages_with_the_wrong_apt_hold_state():
    installed = {"a": Package("1", True), "b": Package("1", False), "c": Package("1", True)}
    assert observation.Packages([], ["a", "b"], False).find_apt_hold_mismatches(installed) == ["a"]
    assert observation.Packages([], ["a", "b"], True).find_apt_hold_mismatches(installed) == ["b"]


@pytest.mark.parametrize("part", ["cluster", "tables"])
def test_coordinator_needs_changes_if_cluster_membership_or_tables_differ_from_the_inventory(part):
    assert detect_changes(**{part: {"differs": True}}) is True


UNIT = "cistern-citus-backup-citus"


@pytest.mark.parametrize(
    ("declared", "programs", "is_due"),
    [
        (False, [f"/etc/systemd/system/{UNIT}@.service"], True),
        (True, [f"/etc/systemd/system/{UNIT}@.service"], False),
        # Units of other clusters on the host, one of which shares the name prefix.
        (False, ["/etc/systemd/system/cistern-citus-backup-other@.service"], False),
        (False, [f"/etc/systemd/system/{UNIT}2@.service"], False),
        (False, [], False),
    ],
)
def test_detects_leftover_backup_units(declared, programs, is_due):
    for is_present in (True, False):
        args = {"unwanted_backup_unit": "" if declared else UNIT, "is_present": is_present}
        assert detect_changes({"facts": {"programs": programs}}, args) is is_due


def test_detects_drift_in_backup_units():
    assert (
        detect_changes(node_backup={"differs": True}) is True
        and detect_changes(node_backup={"differs": False}) is False
    )


def test_removed_citus_node_is_reconfigured_only_to_stop_postgresql_from_starting_at_boot():
    leaves, starts = {"is_present": False}, {"facts": {"files": {REQUIRED["start_file"]: FILE}}}
    assert detect_changes({"differs": True}, leaves) is False
    assert detect_changes({"facts": {"files": {"/etc/other": FILE}}}, leaves) is False
    assert detect_changes(starts, leaves) is True
    assert detect_changes(starts) is False


def test_host_with_redis_uses_the_facts_of_its_citus_node():
    assert detect_changes(facts={}, citus_facts=FACTS) is False
    assert detect_changes(citus_facts={}) is True


def test_decides_only_for_the_requested_components():
    result = {"facts": {}, "etcd": {"differs": True}}
    assert observation.decide_changes(result, {"etcd": None, "cache": {}}) == {"etcd": True}
    assert observation.decide_changes(result, {"cache": {}}) == {}
