"""Listing a deployment's backups and selecting one."""

import contextlib
import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed
from ansible_collections.cistern.core.plugins.module_utils.backup.redis import listing, retention
from ansible_collections.cistern.core.plugins.module_utils.backup.restic import Snapshot
from ansible_collections.cistern.core.plugins.module_utils.redis.backups import ListRequest
from messages import Message, raises

NOON = 1795867200  # 2026-11-28 12:00 UTC


def snapshot(number, at, *tags):
    return Snapshot(f"{number:08x}", at, list(tags))


@pytest.mark.parametrize(
    ("text", "at"),
    [
        ("2026-11-28T12:00:00Z", NOON),
        ("2026-11-28T13:00:00+01:00", NOON),
        ("2026-11-28T06:30:00.123456789-05:30", NOON),
        ("2026-11-28T12:00:01.9Z", NOON + 1),
    ],
)
def test_parses_restic_timestamps(text, at):
    assert listing.parse_restic_time(text) == at
    assert listing.format_timestamp(NOON) == "2026-11-28 12:00:00 UTC"


def test_backup_details_are_read_from_the_restic_snapshot_tags():
    tags = ["redis", "keys=7", "bytes=900", "redis=7.0.15", "rdb=10", "host=redis2", "verified", "verified=1795867300"]
    [found] = listing.list_backups([snapshot(1, "2026-11-28T12:00:00Z", *tags)])
    known = {"id": "00000001", "at": NOON, "keys": 7, "bytes": 900, "redis": "7.0.15", "rdb": 10, "host": "redis2"}
    assert {name: getattr(found, name) for name in known} == known and found.verified == NOON + 100


@pytest.mark.parametrize("tags", [(), ("redis",), ("redis", "keys")])
def test_backup_list_includes_a_snapshot_without_tags(tags):
    [found] = listing.list_backups([snapshot(1, "2026-11-28T12:00:00Z", *tags)])
    assert (found.id, found.verified, found.keys, found.host) == ("00000001", 0, None, "")


def test_remedy_for_a_size_drop_names_ids_that_survive_a_verification():
    found = listing.list_backups(
        Snapshot(f"tagged0{hour}", f"2026-11-28T0{hour}:00:00Z", [f"keys={keys}"], f"created{hour}")
        for hour, keys in ((1, 500), (2, 0))
    )
    assert retention.warn_about_size_drop("cache", found[0]) == Message("BACKUP_SHRUNK", "created2", "created1")
    assert "redis,keys=500" in retention.build_restic_keep_options(found)


def test_id_selects_a_backup_whose_snapshot_exists_before_and_after_a_new_tag():
    first = snapshot(1, "2026-11-28T12:00:00Z")
    found = listing.list_backups([first, Snapshot("00000002", first.time, ["verified"], first.short_id)])
    assert listing.select_backup(found, first.short_id).original_id == first.short_id


def test_backups_are_sorted_newest_first_across_time_zones():
    # 23:30, 00:30 and 00:10 in UTC. As strings, they sort differently.
    times = ["2026-10-24T23:30:00Z", "2026-10-25T01:30:00+01:00", "2026-10-25T02:10:00+02:00"]
    found = listing.list_backups([snapshot(number, at) for number, at in enumerate(times)])
    assert [int(each.id, 16) for each in found] == [1, 2, 0]


# -- Selection

# "kept" marks a safety backup taken before a restore.
TAGS = {"aaaa0004": ("kept",), "aaaa0003": (), "12345678": (), "bbbb0001": ()}
FOUND = listing.list_backups(
    [
        Snapshot(name, f"2026-11-28T{12 - hours:02}:00:00Z", ["redis", *tags], f"{name[::-1]}ff")
        for hours, (name, tags) in enumerate(TAGS.items())
    ]
)


@pytest.mark.parametrize(
    ("wanted", "name"),
    [
        ("latest", "aaaa0003"),
        ("bbbb0001", "bbbb0001"),
        ("bb", "bbbb0001"),
        ("aaaa0004", "aaaa0004"),
        # An all-digit ID is not a timestamp.
        ("12345678", "12345678"),
        # The original ID, from before the backup was tagged as verified.
        ("3000aaaa", "aaaa0003"),
        (str(NOON - 3600), "aaaa0003"),
        (str(NOON - 3601), "12345678"),
        (f"{NOON - 7200}.5", "12345678"),
        ("2026-11-28 11:00", "aaaa0003"),
        ("2026-11-28T11:00:00Z", "aaaa0003"),
        ("2026-11-28 10:59:59 UTC", "12345678"),
        ("2026-11-28 11:30+01:00", "12345678"),
        ("2026-11-28 04:00:00 -05:30", "bbbb0001"),
        # A timestamp never selects a safety backup.
        ("2026-11-28 23:00", "aaaa0003"),
    ],
)
def test_selects_backup_by_id_or_time(wanted, name):
    assert listing.select_backup(FOUND, wanted).id == name


@pytest.mark.parametrize(
    ("wanted", "why"),
    [
        ("aaaa", Message("BACKUP_NOT_FOUND", "aaaa", "3000aaaa", "2026-11-28 11:00:00 UTC")),
        ("", Message("BACKUP_NOT_FOUND", "3000aaaa")),
        ("yesterday", Message("BACKUP_NOT_FOUND", "yesterday")),
        ("2026-11-28", Message("BACKUP_NOT_FOUND", ["2026-11-28", "3000aaaa"])),
        ("2026-11-28 08:59:59", Message("RESTORE_TIME_TOO_EARLY", "2026-11-28 08:59:59", "2026-11-28 09:00:00 UTC")),
        ("2026-11-31 08:00", Message("RESTORE_TIME_INVALID", "2026-11-31 08:00")),
        ("2026-11-28 25:00", Message("RESTORE_TIME_INVALID", "2026-11-28 25:00")),
    ],
)
def test_rejects_an_id_or_time_that_matches_no_backup(wanted, why):
    with pytest.raises(BackupFailed) as raised:
        listing.select_backup(FOUND, wanted)
    assert raised.value == why


@pytest.mark.parametrize("found", [[], [each for each in FOUND if each.kept]])
def test_backup_selection_fails_on_empty_repository(found):
    with raises(BackupFailed, "BACKUP_REPOSITORY_EMPTY"):
        listing.select_backup(found, "latest")


@pytest.mark.parametrize(("wanted", "name"), [(None, None), ("latest", "aaaa0003")])
def test_backup_listing_returns_all_backups_and_the_selected_one(wanted, name):
    taken = Snapshot("aaaa0003", "2026-11-28T11:00:00Z", ["redis"])
    restic = types.SimpleNamespace(snapshots=lambda series: [taken] if series == "cache" else [])
    job = types.SimpleNamespace(
        locked=contextlib.nullcontext,
        request=lambda _type: ListRequest(wanted or ""),
        open_source_repository=lambda _request: (restic, "cache"),
    )
    found = listing.main(job)
    assert found.message == Message("BACKUP_LIST", 1) and [each.id for each in found.snapshots] == ["aaaa0003"]
    assert (found.snapshot and found.snapshot.id) == name


# -- Shrunk backups


def list_hourly(*tag_lists):
    """Return the listing of snapshots that were taken an hour apart. Their IDs count from 0, the oldest."""
    return listing.list_backups(
        [snapshot(n, f"2026-11-28T{n:02}:00:00Z", *tags.split()) for n, tags in enumerate(tag_lists)]
    )


@pytest.mark.parametrize(
    ("older", "newer", "measure"),
    [
        ("keys=5000", "keys=2500", None),
        ("keys=5000", "keys=2499", "keys"),
        ("keys=3 bytes=9000000", "keys=3 bytes=4000000", "bytes"),
        ("keys=5200 databases=0:5000+3:200", "keys=5000 databases=0:5000", "keys in database 3"),
        ("keys=5200 databases=0:5000+3:200", "keys=5000", None),
        ("keys=5000", "keys=0 accepted", None),
        ("keys=5000", "keys=0 kept", None),
    ],
)
def test_detects_a_backup_that_is_much_smaller_than_the_previous_backup(older, newer, measure):
    assert getattr(list_hourly(older, newer)[0].shrunk, "measure", None) == measure


def test_retention_keeps_the_last_backup_from_before_a_large_key_loss_until_the_operator_accepts_the_loss():
    found = list_hourly("keys=900 taken=1", "keys=800 taken=2", "keys=0 taken=3 accepted", "keys=0 taken=4")
    assert retention.build_restic_keep_options(found) == ["--keep-tag", "redis,keys=0,taken=3"]
    found = list_hourly("keys=900", "keys=800 bytes=7", "keys=0 taken=3")
    assert retention.build_restic_keep_options(found)[1::2] == ["redis,keys=0,taken=3", "redis,keys=800,bytes=7"]


def test_backup_visible_from_several_hosts_is_listed_only_once():
    found = list_hourly("keys=1")
    assert [each.stored_on for each in listing.merge_backup_listings({"a": found, "b": found, "c": found}, "b")] == [
        "b"
    ]
