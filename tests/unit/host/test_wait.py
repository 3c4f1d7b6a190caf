"""Polling for a condition, against a simulated clock."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import wait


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
