"""Servers that require TLS have valid certificates and reject plain text and old protocol versions.

The tests connect from the controller, as an application would.
"""

import contextlib
import datetime
import socket
import ssl

import access_checks
import pytest
from cryptography import x509

WRONG_HOST_NAME = "other.example.org"
pytestmark = pytest.mark.only_if(lambda instance: instance.requires_tls)


def handshake(
    instance, port, name=None, ca=None, ciphers="DEFAULT", address=None, present_certificate=True, **settings
):
    """Return the server's DER certificate after verifying it for `name`. Raise OSError if the handshake fails."""
    context = ssl.create_default_context(cafile=ca or instance.ca)
    context.set_ciphers(ciphers)
    for key, value in settings.items():
        setattr(context, key, value)
    if present_certificate and instance.shown():
        context.load_cert_chain(*instance.shown().values())
    connection = socket.create_connection((address or instance.address, port), timeout=5)
    with connection, context.wrap_socket(connection, server_hostname=name or instance.address) as stream:
        # With TLS 1.3, the server rejects a missing or invalid client certificate only after the handshake.
        stream.settimeout(1)
        with contextlib.suppress(TimeoutError):
            stream.recv(1)
        return stream.getpeercert(binary_form=True)


def test_certificate_matches_the_host_and_is_not_expiring(instance):
    certificate = x509.load_der_x509_certificate(handshake(instance, instance.port))
    remaining = certificate.not_valid_after_utc - datetime.datetime.now(datetime.timezone.utc)
    assert remaining > datetime.timedelta(days=29)
    with pytest.raises(ssl.SSLCertVerificationError):
        handshake(instance, instance.port, name=WRONG_HOST_NAME)


def test_certificate_is_not_trusted_by_system_cas(instance):
    with pytest.raises(ssl.SSLCertVerificationError):
        handshake(instance, instance.port, ca=ssl.get_default_verify_paths().openssl_cafile)


def test_redis_rejects_plain_text_connections(instance):
    for port in {int(instance.vars["redis_port"]), instance.port}:
        reply = b""
        with contextlib.suppress(OSError), socket.create_connection((instance.address, port), timeout=2) as connection:
            connection.sendall(b"PING\r\n")
            reply = connection.recv(100)
        # A plain text listener would reply, at least with an authentication error.
        assert not reply.startswith((b"+", b"-")), reply


@pytest.mark.filterwarnings("ignore:ssl.TLSVersion:DeprecationWarning")
def test_redis_rejects_tls_1_1(instance):
    old = ssl.TLSVersion.TLSv1_1
    # Security level 0 lets the client offer TLS 1.1, so the rejection comes from the server.
    with pytest.raises(ssl.SSLError, match="alert protocol version"):
        handshake(instance, instance.port, ciphers="DEFAULT@SECLEVEL=0", minimum_version=old, maximum_version=old)


@pytest.mark.only_if(lambda instance: instance.vars["redis_mode"] == "cluster")
def test_cluster_bus_requires_client_certificate(instance):
    # Connect from the node's own machine, which the firewall allows.
    tunnel = access_checks.Tunnel(instance, instance.address, instance.ports()[1])
    with contextlib.closing(tunnel), pytest.raises(ssl.SSLError, match="certificate required"):
        handshake(instance, tunnel.port, address="127.0.0.1", present_certificate=False)


def test_private_keys_have_expected_owners_and_modes(instance):
    directory = f"/etc/ssl/cistern-redis/{instance.vars['redis_deployment']}"
    lines = instance.run(f"stat --format '%n %U %a' {directory}/*.key").splitlines()
    found = {name.rpartition("/")[2]: (user, mode) for name, user, mode in map(str.split, lines)}
    # Client keys belong to the users that run the clients.
    server_keys = {name: each for name, each in found.items() if name not in ("client.key", "application.key")}
    assert {*server_keys.values()} == {(instance.flavor, "600")} and {mode for _user, mode in found.values()} == {"600"}
