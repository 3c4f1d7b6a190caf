"""Test that a deployment's Redis servers and Sentinels can open new connections to each other.

Existing connections would hide a wrong password or certificate. A connection to test is {as, address, port, user,
password, words}. `as` describes the client, and `words` lists the commands to run.
"""

import time

from ...host.codes import add_context_to_message
from ...host.endpoint import convert_to_connect_address
from ...host.errors import Refused
from ...host.findings import Finding
from .. import acl, runtime, topology
from ..connection import Client, RedisError, is_error_after_successful_login
from . import health as redis_health

# Seconds to retry, in case a server has just started or the network stalls.
RETRY_SECONDS = 15
# Seconds to wait for the quorum. Sentinels announce themselves every 2 s, and take several seconds to detect a failure.
QUORUM_TIMEOUT_SECONDS = 60
ERRORS = (RedisError, OSError)


def list_instance_connections_to_test(want, have, hosts):
    """Return the connections to test: from local services to this instance, and from it to its peers in `hosts`."""
    deployment, running = want["deployment"], have["running"]
    # Before Redis 7.0, a port change needs a restart, which may still be pending.
    ports = runtime.list_ports(running)
    port = want["port"] if want["port"] in ports or not ports else ports[0]
    connections = [
        _build_connection_parameters(
            f"the service {user['name']}", address, port, user["name"], acl.read_password(user["path"])
        )
        for user in want["users"]
        if user["path"]
        for address in map(convert_to_connect_address, want["addresses"][:1])
    ]
    # Any peer may become the primary.
    login = running.get("masteruser") or running.get("primaryuser") or ""
    for node in _list_peers(deployment, "nodes", hosts):
        secret = running.get("masterauth") or want["password"]
        connection = _build_connection_parameters("a replica", node["address"], node["port"], login, secret)
        connections.append({**connection, "words": [["PING"], ["REPLCONF", "listening-port", str(want["port"])]]})
    return connections


def list_sentinel_connections_to_test(want, have):
    """Return the connections to test: from this Sentinel to the monitored instances and to the other Sentinels."""
    connections = []
    own = have["own"].get("sentinel-user", ""), have["own"].get("sentinel-pass") or want["password"]
    for each in want["deployments"]:
        login = have["monitors"].get(each["name"], {}).get("auth-user", "")
        deployment = {**each, "me": want["me"]}
        for node in _list_peers(deployment, "nodes", want["hosts_in_play"]):
            connections.append(
                _build_connection_parameters("a Sentinel", node["address"], node["port"], login, each["auth_pass"])
            )
        for other in _list_peers(deployment, "sentinels", want["hosts_in_play"]):
            connections.append(_build_connection_parameters("a Sentinel", other["address"], other["port"], *own))
    return connections


def _list_peers(deployment, kind, hosts):
    """Return the deployment's other Redis instances or Sentinels that run on `hosts`. Other hosts may be down."""
    return [
        each
        for each in (deployment or {}).get(kind, [])
        if each["host"] in hosts and topology.get_endpoint(each) != deployment["me"]
    ]


def _build_connection_parameters(client, address, port, user, password):
    return {"as": client, "address": address, "port": port, "user": user, "password": password, "words": [["PING"]]}


def verify_connections(connections, timeout=RETRY_SECONDS):
    """Test all connections, retrying until the timeout. Raises Refused with the remaining failures."""
    deadline = time.monotonic() + timeout
    failures = _find_failed_connections(connections)
    while failures and time.monotonic() < deadline:
        time.sleep(0.5)
        failures = _find_failed_connections([connection for connection, _why in failures])
    if failures:
        details = "; ".join(_format_failure(*each) for each in failures)
        raise Refused(
            Finding(
                "REDIS_CONNECTION_CHECK_FAILED",
                f"The change was applied, but a connection that the deployment requires fails: {details}",
            )
        )


def find_instances_rejecting_new_connections(want, have):
    """Return a message for each running Redis instance to which a new connection fails.

    Existing connections may still work, so the problem would otherwise show only when a client reconnects.
    """
    if have["running"] is None:
        return []
    seen = have["seen"]["nodes"] if have["seen"] else {}
    hosts = [node["host"] for node in (want["deployment"] or {"nodes": []})["nodes"] if _is_reachable(seen, node)]
    return [
        f"[REDIS_NEW_CONNECTION_REFUSED] cannot open a new connection {_format_failure(*each)}"
        for each in _find_failed_connections(list_instance_connections_to_test(want, have, hosts))
    ]


def _is_reachable(seen, node):
    return seen.get(topology.get_endpoint(node), {}).get("answers")


def _format_failure(connection, why):
    return f"as {connection['as']} to {connection['address']} port {connection['port']}: {why}"


def verify_sentinel_connections_and_health(want, observe):
    """Test a Sentinel's connections, then wait until it reports no problems. Raises Refused if a connection fails.

    Return (problems, errors). `problems` is {monitor name: [message]} for all problems that remain after the wait.
    `errors` lists those that must fail the playbook. A deployment's problems are errors only if all its hosts are in
    the current play, because other hosts may be down on purpose.
    """
    verify_connections(list_sentinel_connections_to_test(want, observe()))
    complete = [each["name"] for each in want["deployments"] if _are_all_members_in_play(each, want["hosts_in_play"])]
    began = time.monotonic()
    while True:
        health = redis_health.check_sentinel(want, observe())
        errors = [add_context_to_message(name, text) for name in complete for text in health.get(name, [])]
        # Members that are not in the run, or have failed in it, may be down.
        if not health or time.monotonic() > began + (QUORUM_TIMEOUT_SECONDS if errors else RETRY_SECONDS):
            return health, errors
        time.sleep(0.5)


def _are_all_members_in_play(deployment, playing):
    return {member["host"] for kind in ("nodes", "sentinels") for member in deployment[kind]} <= set(playing)


def _find_failed_connections(connections):
    return [
        (connection, why)
        for connection, why in ((connection, _try_connection(connection)) for connection in connections)
        if why
    ]


def _try_connection(connection):
    """Return the error of a connection attempt, or "" on success."""
    client = Client(
        connection["address"],
        int(connection["port"]),
        username=connection["user"] or None,
        password=connection["password"] or None,
        connect_seconds=topology.TIMEOUT,
        seconds=topology.TIMEOUT,
    )
    try:
        for words in connection["words"]:
            client.execute_command(*words)
    except ERRORS as error:
        return "" if is_error_after_successful_login(error) else str(error) or type(error).__name__
    finally:
        client.close()
    return ""
