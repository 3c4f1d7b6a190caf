"""Deciding from its observed state whether a node needs changes."""

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.citus import pending_changes as citus_due
from deep_merge import deep_merge

ARGS = {
    "state": "present",
    "start_file": "/etc/postgresql/17/citus/start.conf",
    "apt": {"packages": ["citus"], "held": ["citus"], "hold": True},
    "role": "chat_app",
    "observers": ["cistern_exporter"],
    "backup": "",
}
DATABASE = {
    "exists": True,
    "owner": "chat_app",
    "role": {"name": "chat_app", "next": "chat_app", "whole": True},
    "extensions": {"citus": {"has": "13.2-1"}},
    "observers": ["cistern_exporter"],
}
NODE = {
    "differs": False,
    "tls": {"why": ""},
    "facts": {"files": [], "packages": {"citus": {"hold": True}}},
    "database": DATABASE,
}


def detect_changes(change=None, args=None, **parts):
    return citus_due.needs_changes({"node": deep_merge(NODE, change or {}), **parts}, {**ARGS, **(args or {})})


def test_converged_node_needs_no_changes():
    assert detect_changes() is False
    assert detect_changes(cluster={"differs": False}, tables={}) is False


@pytest.mark.parametrize(
    "change",
    [
        {"differs": True},
        {"tls": {"why": "ends in 3 days"}},
        {"facts": {"packages": {"citus": {"hold": False}}}},
        {"database": {"exists": False}},
        {"database": {"owner": "postgres"}},
        {"database": {"role": None}},
        {"database": {"role": {"whole": False}}},
        {"database": {"extensions": {"citus": {"has": None}}}},
        {"database": {"observers": []}},
        {"database": {"observers": ["another"]}},
    ],
    ids=str,
)
def test_each_kind_of_drift_marks_a_citus_node_as_needing_changes(change):
    assert detect_changes(change)


def test_detects_missing_extension_or_monitoring_role():
    assert citus_due.has_database_drift({**DATABASE, "extensions": {}}, "chat_app", [])
    assert not citus_due.has_database_drift({**DATABASE, "observers": []}, "chat_app", [])
    unknown = {name: value for name, value in DATABASE.items() if name != "observers"}
    assert citus_due.has_database_drift(unknown, "chat_app", ["cistern_exporter"])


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
    installed = {name: {"hold": is_held} for name, is_held in installed.items()}
    apt = {"packages": ["citus", "postgresql"], "held": held, "hold": hold}
    assert citus_due.has_package_drift(installed, apt) is differs


def test_lists_packages_with_the_wrong_apt_hold_state():
    installed = {"a": {"hold": True}, "b": {"hold": False}, "c": {"hold": True}}
    assert citus_due.find_apt_hold_mismatches(installed, ["a", "b"], False) == ["a"]
    assert citus_due.find_apt_hold_mismatches(installed, ["a", "b"], True) == ["b"]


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
    for state in ("present", "absent"):
        args = {"backup": "" if declared else UNIT, "state": state}
        assert detect_changes({"facts": {"programs": programs}}, args) is is_due


def test_detects_drift_in_backup_units():
    assert (
        detect_changes(node_backup={"differs": True}) is True
        and detect_changes(node_backup={"differs": False}) is False
    )


def test_removed_citus_node_is_reconfigured_only_to_stop_postgresql_from_starting_at_boot():
    leaves, starts = {"state": "absent"}, {"facts": {"files": [ARGS["start_file"]]}}
    assert detect_changes({"differs": True}, leaves) is False
    assert detect_changes({"facts": {"files": ["/etc/other"]}}, leaves) is False
    assert detect_changes(starts, leaves) is True
    assert detect_changes(starts) is False
