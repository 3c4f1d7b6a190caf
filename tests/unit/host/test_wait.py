"""Polling for a condition, against a simulated clock."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import progress, wait


class Clock:
    now = 0

    def monotonic(self):
        return self.now

    def sleep(self, seconds):
        self.now += seconds


@pytest.fixture
def clock(monkeypatch):
    monkeypatch.setattr(wait, "time", clock := Clock())
    return clock


def test_polls_at_once_and_at_the_deadline(clock):
    assert list(wait.poll(5, 2)) == [0, 2, 4, 5]
    assert list(wait.poll(0)) == [0]


def test_slow_attempt_is_followed_by_one_after_the_deadline(clock):
    def probe():
        is_ready = clock.now >= 5
        clock.sleep(60)
        return is_ready

    assert wait.until(probe, 5)


def test_returns_the_last_result_after_a_timeout(clock):
    assert wait.until_empty(lambda: [clock.now], 3, 1) == [3]
    assert wait.until(lambda: clock.now, 100, 1, lambda now: now == 7) == 7


def test_continues_until_the_measure_has_stood_still(clock):
    assert max(wait.poll_while_progressing(lambda: min(clock.now, 100), 5, 1)) == 105
    assert max(wait.poll_while_progressing(lambda: None, 5, 1)) == 5


def test_slow_attempt_is_followed_by_one_after_the_stall_limit(clock):
    attempts = []
    for elapsed in wait.poll_while_progressing(lambda: 0, 5, 1):
        attempts.append(elapsed)
        clock.sleep(60)
    assert attempts == [0, 61, 122]


WORK = {
    "none": (lambda now: None, 30),
    "slow": (lambda now: progress.Work("copy", min(now, 9000)), 9000 + progress.PAUSE_SECONDS + 30),
    "frozen": (lambda now: progress.Work("copy", 7), progress.PAUSE_SECONDS + 30),
    "loop": (lambda now: progress.Work("copy", now % 1000), 2999 + 30),
    "loop over growing data": (lambda now: progress.Work("copy", now % 1000 + now // 1000), 2999 + 30),
    "shrinking lag": (lambda now: progress.Work.from_lag(max(500 - now, 100)), 400 + 30),
    "growing lag": (progress.Work.from_lag, 30),
    "fluctuating lag": (lambda now: progress.Work.from_lag(100 + now % 7), 30),
}


@pytest.mark.parametrize(("read", "end"), WORK.values(), ids=WORK)
def test_follows_only_work_that_gets_closer_to_its_end(clock, read, end):
    assert max(progress.follow(lambda: {"a": read(clock.now)}, 30, 1)) == end
