"""Decide whether the counters of a save, load or transfer show progress. docs/concepts/timeouts.md lists the waits."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass

from . import wait
from .formatting import format_size

# Counters stand still during an fsync, or while a server processes one large value.
PAUSE_SECONDS = 300
# For work that has no counter.
UNMEASURED_SECONDS = 3600
# Work that starts over more often is in a loop.
MAX_ATTEMPTS = 3


@dataclass(frozen=True)
class Work:
    """A sample of running work. `done` rises during one attempt, and `total` is 0 if it is unknown."""

    activity: str
    done: int = 0
    total: int = 0
    # How long `done` may stand still.
    pause_seconds: float = PAUSE_SECONDS
    # Whether `done` also falls within one attempt, so that only a new maximum is progress.
    fluctuates: bool = False

    @staticmethod
    def from_lag(lag: int) -> Work:
        """A replica's offset advances with the application's writes. It catches up only if its lag shrinks."""
        return Work("catching up", done=-lag, pause_seconds=0, fluctuates=True)

    def describe(self) -> str:
        """Return the activity with its percentage, or without a total, with `done` as bytes."""
        if 0 <= self.done <= self.total > 0:
            return f"{self.activity} ({100 * self.done // self.total}%)"
        return f"{self.activity} ({format_size(self.done)})" if self.done > 1 else self.activity


@dataclass
class _History:
    done: int
    advanced: float
    attempts: int = 1

    def add_sample(self, work: Work, now: float) -> bool:
        """Return whether the work still counts as progressing."""
        has_started_over = work.done < self.done and not work.fluctuates
        if has_started_over or work.done > self.done:
            self.attempts += has_started_over
            self.done = work.done
            self.advanced = now
        return self.attempts <= MAX_ATTEMPTS and now - self.advanced <= work.pause_seconds


def follow(
    read_work: Callable[[], Mapping[str, Work | None]], seconds: float, interval: float = 0.1, sample_seconds: float = 0
) -> Iterator[float]:
    """Like wait.poll(), but `seconds` limits only the time in which no work progresses.

    `read_work()` returns the work by server. It is called after the loop's body, at most every `sample_seconds`.
    """
    histories: dict[tuple[str, str], _History] = {}
    elapsed = 0.0
    sampled = 0.0
    progressed = 0.0

    def measure() -> float:
        nonlocal sampled, progressed
        if elapsed - sampled >= sample_seconds:
            sampled = elapsed
            for server, work in read_work().items():
                if work:
                    history = histories.setdefault((server, work.activity), _History(work.done, advanced=elapsed))
                    if history.add_sample(work, elapsed):
                        progressed = elapsed
        return progressed

    for now in wait.poll_while_progressing(measure, seconds, interval):
        elapsed = now  # measure() reads it.
        yield elapsed
