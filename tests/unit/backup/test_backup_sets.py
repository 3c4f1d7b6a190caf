"""Copies of the shards of a cluster that were taken at one moment are one backup; of the others none is whole."""

from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed
from ansible_collections.cistern.core.plugins.module_utils.backup.redis import sets
from ansible_collections.cistern.core.plugins.module_utils.backup.redis.listing import chosen, listed, usable
from messages import raises

NOON = 1795867200  # 2026-11-28 12:00 UTC
SHARDS = ("0-5461", "5462-10922", "10923-16383")


def copy(name, slots, moment=NOON, second=1, **tags):
    """Return the snapshot of a shard as restic tells of it."""
    words = {"set": moment, "slots": slots, "keys": 10, "bytes": 100, "redis": "7.0.15", "host": f"feed{name}", **tags}
    at = f"2026-11-28T{12 + (moment - NOON) // 3600:02d}:00:{second:02d}Z"
    kept = ["kept"] if "kept" in tags else []
    tags = ["redis", *kept, *(f"{key}={value}" for key, value in words.items() if key != "kept")]
    return {"short_id": name, "time": at, "tags": tags}


def test_the_shards_of_a_moment_are_one_backup():
    [found] = listed([copy(str(number), slots, second=number) for number, slots in enumerate(SHARDS)])
    assert (found["id"], found["keys"], found["bytes"]) == ("6b0ac240", 30, 300) and int(found["id"], 16) == NOON
    assert "3" in found["host"].split() and found["at"] == NOON and not found["verified"] and found["lacks"] == []
    assert {part["id"]: part["slots"] for part in found["parts"]} == {
        str(number): [slots] for number, slots in enumerate(SHARDS)
    }


def test_one_that_lacks_a_shard_is_not_meant_by_a_time():
    later = NOON + 3600
    whole = [copy(str(number), slots) for number, slots in enumerate(SHARDS)]
    partial = [copy("8", SHARDS[0], later), copy("9", SHARDS[2], later)]
    found = listed([*whole, *partial])
    assert found[0]["lacks"] == [SHARDS[1]] and usable(found) == found[1:]
    assert chosen(found, "latest")["id"] == chosen(found, str(later + 60))["id"] == sets.name_of(NOON)
    # its name still means it, and a restore refuses it
    assert chosen(found, sets.name_of(later))["lacks"] == [SHARDS[1]]
    with raises(BackupFailed, "BACKUP_REPOSITORY_EMPTY"):
        chosen(listed(partial), "latest")


def test_a_slot_that_moved_between_two_copies_is_taken_from_the_later_one():
    found = listed([copy("1", "0-9999", second=1), copy("2", "9000-16383", second=2)])[0]
    assert {part["id"]: part["slots"] for part in found["parts"]} == {"1": ["0-8999"], "2": ["9000-16383"]}
    # and one that went the other way is in neither
    found = listed([copy("1", "0-8999", second=2), copy("2", "10000-16383", second=1)])[0]
    assert found["lacks"] == ["9000-9999"]


def test_a_shard_that_was_copied_twice_counts_once():
    twice = [copy("1", "0-9999", second=1), copy("2", "0-9999", second=2), copy("3", "10000-16383")]
    found = listed(twice)[0]
    assert sorted(part["id"] for part in found["parts"]) == ["2", "3"] and found["keys"] == 20


def test_many_ranges_stand_in_one_tag():
    slots = ["0-5460", "7000", "9000-9001"]
    assert sets.tag(slots) == "0-5460+7000+9000-9001" and sets.ranges_of({"slots": sets.tag(slots)}) == slots
    assert sets.ranges_of({"slots": ""}) == [] and not sets.serves_first([])
    assert sets.serves_first(slots) and not sets.serves_first(["1-5460"])


def test_a_moment_between_two_backups_is_there_where_each_copy_reaches_it():
    reach = [(NOON - 500, NOON - 1), (NOON - 300, NOON - 2), (NOON - 400, NOON - 3)]
    copies = [
        copy(str(number), slots, aof_since=since, aof_until=until)
        for number, (slots, (since, until)) in enumerate(zip(SHARDS, reach))
    ]
    found = listed(copies)
    assert (found[0]["aof_since"], found[0]["aof_until"]) == (NOON - 300, NOON - 3)
    assert chosen(found, str(NOON - 200))["moment"] == NOON - 200
    del copies[1]["tags"][-2:]
    assert "aof_since" not in listed(copies)[0]


def test_each_copy_is_looked_after_by_one_shard_whatever_the_cluster_has_become():
    backup = listed([copy(str(number), slots) for number, slots in enumerate(SHARDS)])[0]
    now = (["0-4095"], ["4096-8191"], ["8192-12287"], ["12288-16383"])
    found = [[part["id"] for part in sets.parts_of(backup, slots)] for slots in now]
    assert found == [["0"], ["1"], ["2"], []]
    assert sets.parts_of({"id": "3810fb4c"}, ["0-16383"]) == []


def test_the_way_back_from_a_restore_is_meant_by_its_name_alone():
    found = listed([copy(str(number), slots, kept=True) for number, slots in enumerate(SHARDS)])
    assert found[0]["kept"] and usable(found) == [] and chosen(found, "6b0ac240")["keys"] == 30
