"""Call Patroni's REST API over mTLS, and patronictl.

The endpoints are documented at https://patroni.readthedocs.io/en/latest/rest_api.html.
"""

from __future__ import annotations

import json

from ...host import sandbox
from ...host.findings import Finding
from .contract import Group

QUERY_SECONDS, PATRONICTL_SECONDS = 5, 90


class ApiError(RuntimeError):
    """Patroni or etcd is unreachable, or Patroni rejected the request."""


def send_request(want, method, path, body=None, seconds=QUERY_SECONDS) -> str:
    """Send a request to this node's Patroni and return the response body. Raises ApiError unless the status is 2xx."""
    # Imported late, because only nodes with Patroni need them.
    import http.client
    import ssl

    try:
        context = ssl.create_default_context(cafile=want["tls"]["ca"])
        # Python 3.13 would reject CA certificates that PostgreSQL and Patroni accept.
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        context.load_cert_chain(want["tls"]["certificate"], want["tls"]["key"])
        connection = http.client.HTTPSConnection(
            want["address"], want["patroni"]["port"], timeout=seconds, context=context
        )
        try:
            connection.request(method, path, None if body is None else json.dumps(body))
            response = connection.getresponse()
            status, text = response.status, response.read().decode(errors="replace")
        finally:
            connection.close()
    except (OSError, http.client.HTTPException) as error:
        raise ApiError(
            Finding("CITUS_PATRONI_UNAVAILABLE", f"Patroni did not answer {method} {path}: {error}")
        ) from error
    if status >= 300:
        raise ApiError(
            Finding("CITUS_PATRONI_REQUEST_FAILED", f"Patroni answered {method} {path} with {status}: {text[:300]}")
        )
    return text


def read_group(want) -> Group:
    """Query Patroni for the leader and standbys of this node's Citus group.

    Raises ApiError if Patroni or etcd is unavailable.
    """
    cluster = json.loads(send_request(want, "GET", "/cluster"))
    return parse_group(cluster, want["patroni"]["settings"]["synchronous_mode"])


def parse_group(cluster, is_synchronous) -> Group:
    """Extract the leader, standbys and pause state from Patroni's response to GET /cluster."""
    members = cluster["members"]
    streaming = [each for each in members if each["state"] == "streaming"]
    return Group(
        leader=next((each["name"] for each in members if (each["role"], each["state"]) == ("leader", "running")), ""),
        members=[each["name"] for each in members],
        streaming=[each["name"] for each in streaming],
        candidates=[each["name"] for each in streaming if each["role"] == "sync_standby" or not is_synchronous],
        is_paused=bool(cluster.get("pause")),
    )


def run_patronictl(want, *words, answers=()) -> str:
    """Run patronictl, which reads etcd directly and so works without a running Patroni. Raises ApiError."""
    command = ["patronictl", "-c", want["patroni"]["config"], *words]
    limits = sandbox.Limits(PATRONICTL_SECONDS, has_network=True, libraries=None)
    try:
        # Python runs code from the home directory of postgres, which the server can write.
        done = sandbox.run(command, "postgres", "".join(f"{answer}\n" for answer in answers), limits)
        problem = (done.stderr or done.stdout).strip().splitlines()[-1:] if done.returncode else None
    except sandbox.Unavailable as error:
        problem = [f"no result within {PATRONICTL_SECONDS} s: {error}"]
    if problem is not None:
        raise ApiError(
            Finding(
                "CITUS_ETCD_UNAVAILABLE",
                f"patronictl {words[0]} failed: {''.join(problem)}",
                "Check that etcd is running, that this node can reach it, and that each side trusts the CA of the "
                "other",
            )
        )
    return done.stdout


def list_registered_members(want) -> list[dict]:
    """Return {Member, Group, Host, Role, State} for each live member of any group in the Patroni scope."""
    return json.loads(run_patronictl(want, "list", "--format", "json") or "[]")
