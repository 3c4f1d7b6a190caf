"""Wait for temporary problems, such as a failover or a reconnecting replica, to clear before reporting them."""

import time


def wait_until_no_problems(find_problems, seconds):
    """Poll until `find_problems()` returns no problems or `seconds` have passed. Return its last result."""
    deadline = time.monotonic() + seconds
    while (problems := find_problems()) and time.monotonic() < deadline:
        time.sleep(0.5)
    return problems
