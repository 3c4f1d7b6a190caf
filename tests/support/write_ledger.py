"""The results of a workload: acknowledged writes, lost writes, errors and gaps in availability."""

import collections
import dataclasses
import itertools
import threading

import redis


@dataclasses.dataclass(frozen=True)
class Write:
    """An acknowledged write. `sent` and `at` (acknowledged) are monotonic times, comparable across processes."""

    writer: int
    n: int
    sent: float
    at: float

    def key(self, run):
        return make_key(run, self.writer, self.n)


def make_key(run, writer, n):
    return f"load:{run}:{writer}:{n}"


def compute_gaps(times, began, ended):
    """Return (duration, start time) of the intervals into which `times` divide the period from began to ended."""
    marks = [began, *sorted(times), max(ended, began, *times)]
    return [(later - earlier, earlier) for earlier, later in itertools.pairwise(marks)]


def find_longest_gap(times, began, ended):
    """Return the longest of compute_gaps() as (duration, start time)."""
    return max(compute_gaps(times, began, ended), key=lambda gap: gap[0])


def classify_error(error):
    """Return the server's error prefix, such as READONLY, or else the name of the exception class."""
    if isinstance(error, redis.ConnectionError) and "previous master is now a slave" in str(error):
        return "READONLY"  # redis-py hides it
    # redis-py puts its own text before the error of a transaction's command.
    first = getattr(error, "status_code", None) or str(error).rpartition("caused error: ")[2].split(" ")[0]
    return first if isinstance(error, redis.RedisError) and first.isupper() else type(error).__name__


class Errors:
    """Failed attempts as {kind: {count, first, last}} in `kinds`. Times are seconds since the workload started."""

    def __init__(self, began):
        self.began = began
        self.kinds = {}
        self.last = began
        self._lock = threading.Lock()

    def note(self, error, at):
        kind = classify_error(error)
        since = round(at - self.began, 3)
        with self._lock:
            self.last = max(self.last, at)
            entry = self.kinds.setdefault(kind, {"count": 0, "first": since, "last": since})
            entry["count"] += 1
            entry["last"] = since


def find_missing(client, run, writes, batch_size=500):
    """Read back every write and return the ones that are missing from the server."""
    lost = []
    for begin in range(0, len(writes), batch_size):
        batch = writes[begin : begin + batch_size]
        values = client.mget([write.key(run) for write in batch])
        lost += [write for write, value in zip(batch, values, strict=True) if value != str(write.n)]
    return lost


@dataclasses.dataclass
class Result:
    """A workload's result. `missing` is None before verification. Gaps and `gap_began` (an offset) are in seconds."""

    run: str
    began: float
    seconds: float
    acknowledged: int
    missing: list | None
    longest_write_gap: float
    gap_began: float
    worst_writer_gap: float
    longest_read_gap: float
    reads: int
    reads_wrong: int
    errors: dict
    per_second: list
    writes: list = dataclasses.field(repr=False)

    def summary(self):
        lost = "not verified" if self.missing is None else f"{len(self.missing)} missing"
        errors = ", ".join(
            f"{kind} {entry['count']} ({entry['first']:.1f} to {entry['last']:.1f} s)"
            for kind, entry in self.errors.items()
        )
        return (
            f"{self.acknowledged} writes acknowledged in {self.seconds:.1f} s, {lost}; longest without a write "
            f"{self.longest_write_gap:.2f} s (from {self.gap_began:.1f} s; one writer {self.worst_writer_gap:.2f} s), "
            f"without a read {self.longest_read_gap:.2f} s; {self.reads_wrong} of {self.reads} reads wrong; "
            f"errors: {errors or 'none'}"
        )


def build_result(run, began, ended, writes, reads, reads_wrong, lost, errors):
    """Return a Result. `writes` has one list per writer, and `reads` lists the times of successful reads."""
    all_writes = sorted((write for each in writes for write in each), key=lambda write: write.at)
    gap, gap_began = find_longest_gap([write.at for write in all_writes], began, ended)
    writes_per_second = collections.Counter(int(write.at - began) for write in all_writes)
    return Result(
        run=run,
        began=began,
        seconds=ended - began,
        acknowledged=len(all_writes),
        missing=lost,
        longest_write_gap=gap,
        gap_began=gap_began - began,
        worst_writer_gap=max(find_longest_gap([write.at for write in each], began, ended)[0] for each in writes),
        longest_read_gap=find_longest_gap(reads, began, ended)[0],
        reads=len(reads),
        reads_wrong=reads_wrong,
        errors={kind: dict(entry) for kind, entry in list(errors.kinds.items())},
        per_second=[writes_per_second[second] for second in range(int(ended - began) + 1)],
        writes=all_writes,
    )
