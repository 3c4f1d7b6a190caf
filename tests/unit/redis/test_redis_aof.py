"""The intact part of an AOF consists of whole writes, wherever the damage is."""

import itertools
import math

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis import aof


def encode(*commands):
    return b"".join(
        b"*%d\r\n%b" % (len(words), b"".join(b"$%d\r\n%b\r\n" % (len(word), word) for word in words))
        for words in (command.split(b" ") for command in commands)
    )


WRITES = [
    encode(b"SELECT 0"),
    b"#TS:1700000000\r\n",
    encode(b"SET a \0\r\n\xff"),
    encode(b"multi", b"INCR b", b"INCR c", b"exec"),
    encode(b"DEL a"),
]
WHOLE = b"".join(WRITES)
ENDS = [0, *itertools.accumulate(map(len, WRITES))]


def read(directory, content, **settings):
    """Return the result for a single-file AOF, and the bytes of its intact part."""
    (directory / "appendonly.aof").write_bytes(content)
    found = aof.read({"dir": str(directory), **settings}, math.inf)
    return found, b"".join(content[each.start : each.end] for each in found.segments)


@pytest.mark.parametrize("tail", [b"", bytes(40)], ids=["cut", "zeros"])
def test_keeps_the_writes_before_any_cut(tmp_path, tail):
    for size in range(len(WHOLE) + 1):
        found, intact = read(tmp_path, WHOLE[:size] + tail)
        assert intact == WHOLE[: max(end for end in ENDS if end <= size)], size
        assert found.is_cut == bool(tail or size not in ENDS), size
        assert bool(found.defects) == bool(found.lacks) == bool(tail), size


def test_unfinished_write_is_a_defect_if_the_server_refuses_it(tmp_path):
    assert read(tmp_path, WHOLE[:-1], **{"aof-load-truncated": "no"})[0].defects


def test_continues_behind_zero_bytes_between_two_writes(tmp_path):
    found, intact = read(tmp_path, WHOLE[: ENDS[3]] + bytes(70_000) + WHOLE[ENDS[3] :])
    assert intact == WHOLE and found.has_gaps and found.defects and not found.ends_early


def test_reports_writes_that_follow_a_transaction_without_an_end(tmp_path):
    found, intact = read(tmp_path, WHOLE + encode(b"MULTI", b"INCR b", b"SELECT 0", b"SET d 1"))
    assert intact == WHOLE and found.defects and found.ends_early
