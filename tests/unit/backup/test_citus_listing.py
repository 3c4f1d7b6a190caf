"""Listing a Citus cluster's restore points and backups, and selecting a base backup."""

import json
from dataclasses import replace

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.citus import base_backup, listing
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.points import (
    BaseBackup,
    NodeSize,
    RestorePoint,
    WalPosition,
)
from fake_backup_job import Job
from messages import Message
from pgbackrest_fakes import NOON, Repository, make_backup, make_stanza

FULL = make_backup("20261128-120000F")


def test_restore_points_are_listed_newest_first_with_their_cluster():
    record = {"at": NOON, "nodes": {"0": ["db1", 1, "0/5000000", []]}}
    noted = {f"point.{name}": json.dumps({**record, "at": at}) for name, at in (("noon", NOON), ("evening", NOON + 9))}
    other = {"point.noon": json.dumps({**record, "at": NOON + 5}), "owner": "unrelated"}
    found = Repository(
        "db1",
        make_stanza("db1", {**FULL, "annotation": noted}, make_backup("20261129-120000F")),
        make_stanza("test1", {**FULL, "annotation": other}),
    ).info()
    listed = listing.list_restore_points(found)
    assert [(each.name, each.cluster) for each in listed] == [("evening", "db1"), ("noon", "test1"), ("noon", "db1")]
    assert listed[0].nodes == {"0": WalPosition("db1", 1, "0/5000000")}


def test_restore_point_is_unchanged_after_it_was_stored_as_an_annotation():
    positions = {"0": WalPosition("db1", 2, "0/5000000", [(1, "0/3000000")])}
    point = RestorePoint("noon", NOON, "db1", positions, {"db1": NodeSize(8192, 4)}, accepted=True)
    key, _equals, value = listing.format_annotation(point).partition("=")
    repository = Repository("db1", make_stanza("db1", {**FULL, "annotation": {key: value}}))
    assert listing.list_restore_points(repository.info()) == [point]


def test_backup_list_includes_the_timeline_and_stop_lsn():
    backup = make_backup("20261128-120000F", timeline=18, lsn="0/3000100", error=True)
    found = Repository("db1", make_stanza("db1", backup)).info()["db1"].backups
    assert found == [BaseBackup("20261128-120000F", "full", NOON, 18, "0/3000100", 23213879, error=True)]


def test_list_job_returns_the_backups_in_the_repository(tmp_path):
    found = listing.main(Job(tmp_path, Repository("db1", make_stanza("db1", FULL))))
    assert (found.message, found.points, len(found.backups["db1"])) == (Message("BACKUP_LIST", 0), [], 1)


def test_secrets_for_restoring_from_another_repository_are_written_to_private_files(tmp_path, monkeypatch):
    monkeypatch.setattr(listing, "SOURCE", str(tmp_path / "source"))
    job = Job(tmp_path, Repository("db1"))
    found = listing.open_repository(job, {"conf": "geheim", "ssh-key": "geheim-2"}, "prod1")
    assert (found.config, found.stanza) == (str(tmp_path / "source/conf"), "prod1")
    for name, text in (("conf", "geheim"), ("ssh-key", "geheim-2")):
        path = tmp_path / "source" / name
        assert path.read_text("utf-8") == text and path.stat().st_mode & 0o777 == 0o600
    # The node's own repository, with its own stanza or that of another node.
    for requested, stanza in (("", "db1"), ("db2", "db2")):
        found = listing.open_repository(job, {}, requested)
        assert (found.config, found.stanza) == ("/etc/x.conf", stanza)


# -- Base backup selection


@pytest.mark.parametrize(
    ("lsn", "number"), [("0/0", 0), ("0/4028170", 67273072), ("1/0", 1 << 32), ("A/FFFFFFFF", (11 << 32) - 1)]
)
def test_lsn_string_is_parsed_to_an_integer(lsn, number):
    assert base_backup.parse_lsn(lsn) == number


BACKUPS = [
    BaseBackup("a", "full", 1, 1, "0/2000100", 9),
    BaseBackup("b", "full", 2, 1, "0/4000100", 9),
    BaseBackup("c", "full", 3, 2, "0/3800100", 9),
    BaseBackup("d", "full", 4, 3, "0/6000100", 9),
]


@pytest.mark.parametrize(
    ("timeline", "lsn", "history", "label"),
    [
        (1, "0/4000100", [], "b"),
        (1, "0/40000FF", [], "a"),
        (1, "0/20000FF", [], None),
        # Timeline 2 branched off before backup b finished.
        (2, "0/3800100", [[1, "0/3000000"]], "c"),
        (2, "0/3500000", [[1, "0/3000000"]], "a"),
        (3, "0/6000000", [[1, "0/3000000"], [2, "0/5000000"]], "c"),
        # Backups c and d are on timelines that are not ancestors of 4.
        (4, "0/9000000", [[1, "0/5000000"]], "b"),
        (1, "1/0", [], "b"),
    ],
)
def test_base_backup_must_precede_the_restore_point_in_the_timeline_history(timeline, lsn, history, label):
    found = base_backup.find_base_backup(WalPosition("db1", timeline, lsn, history), BACKUPS, 5)
    assert (found and found.label) == label


def test_backup_with_checksum_errors_is_used_only_if_no_other_backup_qualifies():
    damaged = [replace(each, error=each.label != "a") for each in BACKUPS]
    assert base_backup.find_base_backup(WalPosition("db1", 1, "0/9000000"), damaged, 5).label == "a"
    assert base_backup.find_base_backup(WalPosition("db1", 1, "0/9000000"), damaged[1:], 5).label == "b"


def test_base_backup_selection_ignores_backups_after_the_restore_point():
    node, later = (
        WalPosition("db1", 1, "0/9000000"),
        BaseBackup("later", "full", 9 + base_backup.CLOCK_SKEW_SECONDS, 1, "0/3000100", 9),
    )
    assert [base_backup.find_base_backup(node, [*BACKUPS, later], at).label for at in (8, 9)] == ["b", "later"]
