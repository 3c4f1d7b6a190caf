"""Wait until a started unit responds over HTTP, and verify that the response is not from another program."""

import http.client
import time
import urllib.request

from ..host import systemd

SECONDS = 60
# Seconds that the unit must stay up; a program that cannot bind its port exits much sooner. The socket's owner is not
# checked, because root cannot see it in every container.
STABLE_SECONDS = 0.5


def is_responding(address):
    """Return whether an HTTP request to the URL succeeds."""
    try:
        _request_url(address)
    except (OSError, http.client.HTTPException):
        return False
    return True


def _request_url(address):
    # Ignore proxies in the environment.
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(address, timeout=5) as response:
        response.read()


def wait_until_responding(unit, address):
    """Wait until the unit responds at an HTTP URL. Raises RuntimeError with its last journal lines."""
    deadline = time.monotonic() + SECONDS
    while True:
        try:
            _request_url(address)
            if _stays_running(unit):
                return
            message = (
                "[UNIT_PORT_CONFLICT] the service does not stay running, and another program responds at the "
                f"service's address {address}"
            )
        except (OSError, http.client.HTTPException) as error:
            message = f"[UNIT_NOT_READY] the request to {address} failed: {error}"
        if systemd.read_service_state(unit)["active"] == "failed" or time.monotonic() > deadline:
            raise RuntimeError(f"{message}\n{systemd.read_journal_tail(unit)}")
        time.sleep(0.1)


def _stays_running(unit):
    before = systemd.read_service_state(unit)
    time.sleep(STABLE_SECONDS)
    now = systemd.read_service_state(unit)
    return now["active"] == "active" and now["pid"] == before["pid"]
