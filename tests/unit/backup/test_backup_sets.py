"""Combining the shard snapshots of a Redis Cluster into backup sets."""

from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed
from ansible_collections.cistern.core.plugins.module_utils.backup.redis import sets
from ansible_collections.cistern.core.plugins.module_utils.backup.redis.listing import (
    filter_usable_backups,
    list_backups,
    select_backup,
)
from ansible_collections.cistern.core.plugins.module_utils.backup.restic import Snapshot
from fake_redis_job import build_backup
from messages import raises

NOON = 1795867200  # 2026-11-28 12:00 UTC
SHARDS = ("0-5461", "5462-10922", "10923-16383")


def make_snapshot(name, slots, moment=NOON, second=1, **tags):
    """Return a shard snapshot in restic's format."""
    words = {"set": moment, "slots": slots, "keys": 10, "bytes": 100, "redis": "7.0.15", "host": f"feed{name}", **tags}
    at = f"2026-11-28T{12 + (moment - NOON) // 3600:02d}:00:{second:02d}Z"
    kept = ["kept"] if "kept" in tags else []
    tags = ["redis", *kept, *(f"{key}={value}" for key, value in words.items() if key != "kept")]
    return Snapshot(name, at, tags)


def test_shard_snapshots_of_one_run_are_listed_as_one_cluster_backup():
    [found] = list_backups([make_snapshot(str(number), slots, second=number) for number, slots in enumerate(SHARDS)])
    assert (found.id, found.keys, found.bytes) == ("6b0ac240", 30, 300) and int(found.id, 16) == NOON
    assert "3" in found.host.split() and found.at == NOON and not found.verified and found.missing_slots == []
    assert {part.id: part.slots for part in found.parts} == {
        str(number): [slots] for number, slots in enumerate(SHARDS)
    }


def test_selection_by_time_never_returns_a_cluster_backup_with_a_missing_shard():
    later = NOON + 3600
    complete = [make_snapshot(str(number), slots) for number, slots in enumerate(SHARDS)]
    partial = [make_snapshot("8", SHARDS[0], later), make_snapshot("9", SHARDS[2], later)]
    found = list_backups([*complete, *partial])
    assert found[0].missing_slots == [SHARDS[1]] and filter_usable_backups(found) == found[1:]
    assert (
        select_backup(found, "latest").id
        == select_backup(found, str(later + 60)).id
        == sets.format_cluster_backup_id(NOON)
    )
    # Its ID still selects it, and the restore then refuses it.
    assert select_backup(found, sets.format_cluster_backup_id(later)).missing_slots == [SHARDS[1]]
    with raises(BackupFailed, "BACKUP_REPOSITORY_EMPTY"):
        select_backup(list_backups(partial), "latest")


def test_slot_that_moved_during_a_backup_is_restored_from_the_later_shard_snapshot():
    found = list_backups([make_snapshot("1", "0-9999", second=1), make_snapshot("2", "9000-16383", second=2)])[0]
    assert {part.id: part.slots for part in found.parts} == {"1": ["0-8999"], "2": ["9000-16383"]}
    # A slot that migrated in the other direction is in neither snapshot.
    found = list_backups([make_snapshot("1", "0-8999", second=2), make_snapshot("2", "10000-16383", second=1)])[0]
    assert found.missing_slots == ["9000-9999"]


def test_two_snapshots_of_the_same_shard_count_as_one():
    twice = [
        make_snapshot("1", "0-9999", second=1),
        make_snapshot("2", "0-9999", second=2),
        make_snapshot("3", "10000-16383"),
    ]
    found = list_backups(twice)[0]
    assert sorted(part.id for part in found.parts) == ["2", "3"] and found.keys == 20


def test_several_slot_ranges_are_encoded_in_one_snapshot_tag():
    slots = ["0-5460", "7000", "9000-9001"]
    assert (
        sets.format_slot_ranges_as_restic_tag(slots) == "0-5460+7000+9000-9001"
        and sets.parse_slot_ranges_from_restic_tag(sets.format_slot_ranges_as_restic_tag(slots)) == slots
    )
    assert sets.parse_slot_ranges_from_restic_tag("") == [] and not sets.includes_slot_zero([])
    assert sets.includes_slot_zero(slots) and not sets.includes_slot_zero(["1-5460"])


def test_point_in_time_recovery_of_a_cluster_is_limited_to_times_that_every_shard_backup_covers():
    reach = [(NOON - 500, NOON - 1), (NOON - 300, NOON - 2), (NOON - 400, NOON - 3)]
    copies = [
        make_snapshot(str(number), slots, aof_since=since, aof_until=until)
        for number, (slots, (since, until)) in enumerate(zip(SHARDS, reach))
    ]
    found = list_backups(copies)
    assert (found[0].aof_since, found[0].aof_until) == (NOON - 300, NOON - 3)
    assert select_backup(found, str(NOON - 200)).moment == NOON - 200
    del copies[1].tags[-2:]
    assert list_backups(copies)[0].aof_since is None


def test_after_resharding_each_snapshot_of_a_cluster_backup_is_verified_by_exactly_one_current_shard():
    backup = list_backups([make_snapshot(str(number), slots) for number, slots in enumerate(SHARDS)])[0]
    now = (["0-4095"], ["4096-8191"], ["8192-12287"], ["12288-16383"])
    found = [[part.id for part in sets.select_snapshots_for_shard_to_verify(backup, slots)] for slots in now]
    assert found == [["0"], ["1"], ["2"], []]
    assert sets.select_snapshots_for_shard_to_verify(build_backup("3810fb4c"), ["0-16383"]) == []


def test_safety_backup_taken_before_a_restore_can_be_selected_only_by_id():
    found = list_backups([make_snapshot(str(number), slots, kept=True) for number, slots in enumerate(SHARDS)])
    assert found[0].kept and filter_usable_backups(found) == [] and select_backup(found, "6b0ac240").keys == 30
