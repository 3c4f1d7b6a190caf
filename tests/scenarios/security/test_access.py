"""Ports, users and client certificates while a deployment moves from mTLS to plain text and back."""

import contextlib
import socket

import faults
import instances
import pytest
import redis
from messages import Message
from tls_fallback import TlsFallbackClient, build_connection_options

PORTS = ("redis_port", "redis_tls_port")


def open_ports(server):
    """Return the names of the port variables whose ports accept connections from the controller."""
    found = []
    for port in PORTS:
        with socket.socket() as connection:
            connection.settimeout(10)
            if connection.connect_ex((server.address, int(server.vars[port]))) == 0:
                found.append(port)
    return found


def reachable_ports(host, servers):
    """Return the names of the port variables whose ports `host` can reach on any of the servers."""
    # The firewall drops packets, so each blocked probe takes the full timeout. Run them in parallel.
    probe = "(timeout 2 bash -c ': < /dev/tcp/{}/{}' 2> /dev/null && echo {}) &"
    probes = [probe.format(server.address, server.vars[port], port) for server in servers for port in PORTS]
    return faults.run_on_host(host, " ".join([*probes, "wait"])).split()


def accepts_default_user(server):
    _tls, plain = build_connection_options(server, None, server.vars["redis_password"])
    with contextlib.suppress(redis.AuthenticationError), redis.Redis(**plain) as client:
        return client.ping()
    return False


def requires_client_certificate(server):
    tls, _plain = build_connection_options(
        server, "chat", "throw-away of the chat", ssl_certfile=None, ssl_keyfile=None
    )
    with contextlib.suppress(redis.ConnectionError), redis.Redis(**tls) as client:
        return not client.ping()
    return True


def link_status(server):
    """Return master_link_status (None on a primary), using any port and administrative user that works."""
    for options in [
        candidate
        for user in (server.user, "default")
        for candidate in build_connection_options(server, user, server.vars["redis_password"])
    ]:
        with contextlib.suppress(redis.ConnectionError), redis.Redis(**options, decode_responses=True) as client:
            return client.info("replication").get("master_link_status")
    raise AssertionError(f"{server} is unreachable on both ports")


@pytest.fixture
def outsider(inventory):
    return instances.read_instances(inventory, "spare")["outsider"]


def test_firewall_blocks_unrelated_host(all_instances, outsider):
    assert reachable_ports(outsider, all_instances.values()) == []
    for server in all_instances.values():
        assert reachable_ports(server, [server]) == ["redis_tls_port"]
        assert server.direct().ping()


@pytest.mark.parametrize("user", ["default", "chat", "cistern-admin"])
def test_acl_user_accepts_only_its_own_password(all_instances, user):
    for server in all_instances.values():
        passwords = {"cistern-admin": server.vars["redis_password"], "chat": "throw-away of the chat"}
        for password in [*passwords.values(), ""]:
            tls, _plain = build_connection_options(server, user, password)
            with redis.Redis(**tls) as client:
                if password == passwords.get(user):
                    assert client.ping()
                    continue
                with pytest.raises(redis.AuthenticationError):
                    client.ping()


def test_disables_and_enables_mtls_without_failed_requests(all_instances, primary, playbook, outsider):
    servers = all_instances.values()
    pids = [server.pid() for server in servers]
    plain_text = {"redis_tls": "off", "redis_default_user": True}

    def advance(variables, *ports):
        run = playbook.run(variables)
        assert [open_ports(server) for server in servers] == [list(ports)] * 2
        assert {link_status(server) for server in servers} == {None, "up"}
        assert reachable_ports(outsider, servers) == []
        return run

    with TlsFallbackClient(primary) as client:
        advance(plain_text, *PORTS)
        assert not requires_client_certificate(primary)
        advance(plain_text, *PORTS)
        # A client of the TLS port would keep it open.
        client.ways = client.ways[::-1]
        advance(plain_text, "redis_port")
        client.ways = client.ways[::-1]
        assert all(map(accepts_default_user, servers))

        advance({"redis_tls_clients": "password"}, *PORTS)
        assert not any(map(accepts_default_user, servers))
        assert not requires_client_certificate(primary)
        # Client certificates stay optional until every host has one.
        for server in servers:
            server.run("rm /etc/ssl/cistern-redis/feed/client.*")
        assert Message("TLS_CLIENT_AUTH_PENDING", "feed") in advance(None, *PORTS).messages
        assert not requires_client_certificate(primary)
        advance(None, "redis_tls_port")
        assert requires_client_certificate(primary)
    assert client.failed == [] and len(client.ports_used) == 2
    assert [server.pid() for server in servers] == pids
