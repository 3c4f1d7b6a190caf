"""Real Patroni behind the role's launcher and configuration: the REST API and patronictl."""

import socket
import ssl

import pytest
from local_patroni import LocalPatroni, Member, eventually

pytestmark = pytest.mark.patroni

# `timeout check` of the Citus proxy.
CHECK_SECONDS = 3


@pytest.fixture
def group(template):
    with LocalPatroni(template) as found:
        found.start(with_standby=False)
        eventually(lambda: found.primary.patroni.api.send_request("GET", "/primary"))
        yield found


def open_idle_connections(group: LocalPatroni, member: Member, count: int) -> None:
    """One connection falls silent after the TLS handshake, and the others before it, like those of a TCP monitor."""
    api = member.patroni.api
    context = ssl.create_default_context(cafile=api.ca)
    context.load_cert_chain(api.certificate, api.key)
    endpoint = (api.address, api.port)
    group.enter_context(context.wrap_socket(socket.create_connection(endpoint), server_hostname=api.address))
    for _ in range(count - 1):
        group.enter_context(socket.create_connection(endpoint))


def test_idle_connections_do_not_fail_the_health_check(group):
    open_idle_connections(group, group.primary, 20)
    group.primary.patroni.api.send_request("OPTIONS", "/primary", seconds=CHECK_SECONDS)


def test_idle_connections_do_not_block_a_stop(group):
    open_idle_connections(group, group.primary, 2)
    group.primary.patroni.api.send_request("GET", "/primary")
    group.primary.process.terminate()
    group.primary.process.wait(60)
    assert not (group.primary.data_dir / "postmaster.pid").exists()
