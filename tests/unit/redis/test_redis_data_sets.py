"""Comparisons of two instances' data, at the limits of each rule."""

from dataclasses import replace

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis import data_sets
from ansible_collections.cistern.core.plugins.module_utils.redis.data_files import DataFiles
from ansible_collections.cistern.core.plugins.module_utils.redis.data_sets import DataSet, Newest
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import NodeState

COPY = DataSet(500, True, replication_id="x", offset=100, age=60)
UNRELATED = DataSet(500, True, replication_id="y", offset=900, uptime=9000)


def test_default_data_set_is_that_of_an_empty_server():
    assert data_sets.build_from_server_state(NodeState()) == DataSet(is_aof=False)


def test_estimated_key_count_is_not_shown_as_exact():
    assert "0" in str(DataSet(0))
    assert "0" not in str(DataSet(0, exact=False))


@pytest.mark.parametrize(("offset", "expected"), [(100, True), (101, False)])
def test_promoted_replica_has_its_own_writes_from_the_fork_offset(offset, expected):
    promoted = replace(UNRELATED, previous_id="x", fork_offset=101, offset=offset)
    assert data_sets.source_has_all_writes_of_copy(replace(COPY, offset=900), promoted) is expected


DIVERGENCE = {
    "copy is behind": ({"replication_id": "x"}, 60, False),
    "copy is ahead": ({"replication_id": "x", "offset": 99}, 60, True),
    "unknown history": ({}, 3599, True),
    "backlog expired": ({}, 3600, False),
    "several failovers": ({"fork_offset": 0}, 60, False),
    "Redis 6 restarted": ({"uptime": 61}, 60, False),
    "Redis 6 kept running": ({"uptime": 62}, 60, True),
    "Redis 7 restarted": ({"uptime": 5, "restores_id": True}, 60, True),
}


@pytest.mark.parametrize(("primary", "age", "expected"), DIVERGENCE.values(), ids=DIVERGENCE)
def test_copy_has_diverged_only_if_the_primary_would_remember_its_history(primary, age, expected):
    assert data_sets.has_diverged(replace(UNRELATED, **primary), replace(COPY, age=age)) is expected


@pytest.mark.parametrize(
    ("keys", "exact", "expected"), [(499, True, True), (250, False, False), (249, False, True), (0, False, False)]
)
def test_estimate_counts_as_fewer_keys_only_below_half(keys, exact, expected):
    assert data_sets.has_fewer_keys(DataSet(keys, True, exact), COPY) is expected


@pytest.mark.parametrize(("lag_bytes", "expected"), [(3499, True), (3500, False)])
def test_lag_explains_missing_keys_only_if_they_fit_into_it(lag_bytes, expected):
    assert data_sets.lacks_most_keys_of(replace(COPY, keys=0), replace(COPY, offset=100 + lag_bytes)) is expected


def test_primary_is_preferred_to_an_identical_replica():
    assert data_sets.determine_which_has_newer_data(COPY, COPY) is Newest.PRIMARY


@pytest.mark.parametrize("age", [0, 60])
@pytest.mark.parametrize(("earlier", "expected"), [(1, Newest.REPLICA), (2, Newest.PRIMARY)])
def test_replica_is_newer_if_it_was_linked_when_the_snapshot_was_written(age, earlier, expected):
    replica = replace(UNRELATED, age=age + earlier)
    assert data_sets.determine_which_has_newer_data(replace(COPY, age=age), replica) is expected


@pytest.mark.parametrize(("keys", "expected"), [(99, Newest.PRIMARY), (100, Newest.REPLICA)])
def test_complete_aof_is_trusted_unless_it_lacks_many_keys(keys, expected):
    files = data_sets.build_from_data_files(DataFiles(loads="aof", has_data=True, keys=1, age_seconds=60), "complete")
    assert data_sets.determine_which_has_newer_data(files, replace(COPY, keys=keys)) is expected


@pytest.mark.parametrize(("other", "expected"), [(replace(COPY, offset=101, age=None), "other"), (UNRELATED, "linked")])
def test_restarted_replica_is_newest_only_if_its_offset_proves_it(other, expected):
    assert data_sets.select_replica_with_newest_data({"linked": COPY, "other": other}) == expected


@pytest.mark.parametrize(
    ("primary_keys", "origin", "replica_keys", "expected"),
    [
        (3, "complete", None, Newest.UNCLEAR),
        (3, "replaced", None, Newest.UNCLEAR),
        (None, "unknown", 500, Newest.UNCLEAR),
        (None, "unknown", None, Newest.UNCLEAR),
        (None, "complete", None, Newest.PRIMARY),
    ],
)
def test_uncounted_files_are_not_taken_for_empty(primary_keys, origin, replica_keys, expected):
    primary, replica = (DataSet(keys or 0, True, bool(keys), origin=origin) for keys in (primary_keys, replica_keys))
    assert data_sets.determine_which_has_newer_data(primary, replica) is expected
