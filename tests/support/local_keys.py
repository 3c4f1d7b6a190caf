"""Test data for local Redis servers."""

from waiting import wait_for

KEYS = 10_000


def write_keys(server, count=KEYS):
    server.client().mset({f"user_profile:{number}": number for number in range(count)})


def wait_for_keys(servers, count=KEYS):
    """Wait until each server has exactly this many keys."""
    wait_for(lambda: all(server.call("DBSIZE") == count for server in servers), 60)
