"""Which WAL files a restore point needs, and whether a listing of the archive has them."""

import json
import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.citus import archive
from ansible_collections.cistern.core.plugins.module_utils.backup.citus.base_backup import find_missing_wal
from ansible_collections.cistern.core.plugins.module_utils.backup.pgbackrest import parse_stanza
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.points import WalPosition
from pgbackrest_fakes import make_backup, make_stanza

# Timeline 4 ends in the segment in which it began. The point's record is in the segment after `lsn`.
HISTORY = [(1, "0/5000000"), (2, "1/10000A0"), (4, "1/1000F00"), (5, "1/2000000")]
POSITION = WalPosition("db1", 6, "1/2000028", HISTORY, end="1/4000000")
REQUIRED = [
    *("0000000200000000000000FE", "0000000200000000000000FF", "000000020000000100000000", "000000050000000100000001"),
    *("00000006.history", "000000060000000100000002", "000000060000000100000003"),
]


def inspect(names, segment=REQUIRED[0], lsn="0/FE000028", references=()):
    backup = make_backup("20261128-120000F", archive={"start": segment, "stop": segment}, reference=[*references])
    stanza = parse_stanza(make_stanza("db1", backup | {"lsn": {"start": lsn, "stop": lsn}}))
    files = [name if "." in name else f"{name[:16]}/{name}-checksum.gz" for name in names]
    listings = {"backup/db1": [backup["label"]], "archive/db1/15-1": files}
    pgbackrest = types.SimpleNamespace(call=lambda *_words, path, **_more: json.dumps(dict.fromkeys(listings[path])))
    return archive.inspect_backups(pgbackrest, "db1", stanza)


def test_recovery_needs_the_segment_with_a_timeline_switch_only_from_the_newer_timeline():
    [backup] = inspect(REQUIRED)
    assert find_missing_wal(POSITION, backup) == ""


@pytest.mark.parametrize("missing", REQUIRED)
def test_each_missing_file_is_found_although_a_partial_copy_or_another_timeline_has_its_number(missing):
    others = [f"{missing}.partial-checksum.gz", f"00000003{missing[8:]}"]
    [backup] = inspect([*({*REQUIRED} - {missing}), *others])
    assert find_missing_wal(POSITION, backup) == missing


def test_segment_size_of_64_mib_is_recognized():
    names = ["00000001000000000000003F", "000000010000000100000000"]
    [backup] = inspect(names, names[0], "0/FC000028")
    assert find_missing_wal(WalPosition("db1", 1, "1/3000000"), backup) == ""
    assert find_missing_wal(WalPosition("db1", 1, "1/4000028"), backup) == "000000010000000100000001"


def test_backup_does_not_count_without_the_backup_that_it_depends_on():
    assert inspect(REQUIRED, references=["20261127-120000F"]) == []
