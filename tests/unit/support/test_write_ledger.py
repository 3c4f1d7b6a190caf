"""The load generator's write ledger: missing writes, gaps and errors."""

import pytest
import redis
import write_ledger

RUN = "test"


class Server:
    """A fake server that supports MGET and records the size of each batch."""

    def __init__(self, writes):
        self.keys = {write.key(RUN): str(write.n) for write in writes}
        self.batch_sizes = []

    def mget(self, keys):
        self.batch_sizes.append(len(keys))
        return [self.keys.get(key) for key in keys]


def written(count=10, writers=2, began=100.0):
    """Return one write every 0.1 s, alternating between the writers."""
    return [
        write_ledger.Write(n % writers, n // writers + 1, began + n / 10 - 0.01, began + n / 10)
        for n in range(1, count + 1)
    ]


def gathered(writes, errors=None, ended=101.5, lost=None, reads=()):
    each = [[write for write in writes if write.writer == writer] for writer in (0, 1)]
    return write_ledger.build_result(
        RUN, 100.0, ended, each, list(reads), 0, lost, errors or write_ledger.Errors(100.0)
    )


def test_acknowledged_writes_are_verified_in_batches():
    writes = written(1201)
    server = Server(writes)
    assert write_ledger.find_missing(server, RUN, writes) == []
    assert server.batch_sizes == [500, 500, 201]


def test_deleted_or_altered_write_counts_as_missing():
    writes = written()
    server = Server(writes)
    del server.keys[writes[3].key(RUN)]
    server.keys[writes[7].key(RUN)] = "7777"
    assert write_ledger.find_missing(server, RUN, writes) == [writes[3], writes[7]]


def test_every_write_of_every_load_test_run_uses_a_unique_key():
    writes = written(1000)
    assert len({write.key(run) for write in writes for run in ("one", "two")}) == 2000


@pytest.mark.parametrize(
    ("times", "gap"),
    [
        ([100.5, 101.0, 103.5, 104.0], (2.5, 101.0)),
        ([103.5, 101.0, 100.5, 104.0], (2.5, 101.0)),
        ([103.0, 104.0], (3.0, 100.0)),
        ([100.5, 101.0], (4.0, 101.0)),
        ([], (5.0, 100.0)),
        # A reply that arrived while the load was stopping.
        ([102.0, 105.5], (3.5, 102.0)),
    ],
    ids=["inside", "unordered", "at the beginning", "at the end", "nothing at all", "after the end"],
)
def test_longest_write_downtime_includes_gaps_at_the_start_and_end_of_the_load_test(times, gap):
    assert write_ledger.find_longest_gap(times, 100.0, 105.0) == gap


def test_load_test_counts_write_downtime_only_while_all_writers_are_blocked():
    both = [write for write in written(50) if not 101.0 < write.at < 103.0]
    one = [write for write in written(50) if write.writer or not 101.0 < write.at < 103.0]
    paused, waited = gathered(both, ended=105.0), gathered(one, ended=105.0)
    assert paused.longest_write_gap == pytest.approx(2.0) and paused.gap_began == pytest.approx(1.0)
    assert waited.longest_write_gap == pytest.approx(0.2)
    assert waited.worst_writer_gap == pytest.approx(2.2, abs=0.21)


def test_load_result_counts_acknowledged_writes_per_second():
    found = gathered(written(14), reads=[100.2, 101.4])
    assert (found.acknowledged, found.per_second) == (14, [9, 5])
    assert found.longest_read_gap == pytest.approx(1.2)
    assert found.missing is None and "not verified" in found.summary()
    assert "3 missing" in gathered(written(14), lost=written(3)).summary()


def test_load_errors_are_grouped_by_server_error_code():
    errors = write_ledger.Errors(100.0)
    errors.note(redis.exceptions.ResponseError("NOREPLICAS Not enough good replicas to write."), 101.0)
    errors.note(redis.exceptions.ResponseError("NOREPLICAS Not enough good replicas to write."), 104.5)
    errors.note(redis.ConnectionError("The previous master is now a slave"), 102.0)
    errors.note(
        redis.exceptions.ReadOnlyError("You can't write against a read only replica.", status_code="READONLY"), 103.0
    )
    errors.note(redis.TimeoutError("Timeout reading from socket"), 103.0)
    errors.note(ConnectionResetError(104, "Connection reset by peer"), 103.0)
    assert errors.last == 104.5
    assert errors.kinds == {
        "NOREPLICAS": {"count": 2, "first": 1.0, "last": 4.5},
        "READONLY": {"count": 2, "first": 2.0, "last": 3.0},
        "TimeoutError": {"count": 1, "first": 3.0, "last": 3.0},
        "ConnectionResetError": {"count": 1, "first": 3.0, "last": 3.0},
    }
