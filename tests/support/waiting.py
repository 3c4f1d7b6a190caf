"""Poll for a condition."""

import contextlib
import time

import redis


def wait_for(condition, seconds=20):
    """Call `condition` until it returns a true value, and return that value. Redis errors are retried.

    Raise AssertionError after `seconds`.
    """
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        with contextlib.suppress(redis.RedisError):
            if result := condition():
                return result
        time.sleep(0.1)
    raise AssertionError(f"condition not met within {seconds} s")
