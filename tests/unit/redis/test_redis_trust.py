"""Verification of server certificates by modules and services, against a fake TLS server that records its input."""

import contextlib
import os
import socket
import socketserver
import ssl
import threading

import certificates
import pytest
import redis
from ansible_collections.cistern.core.plugins.module_utils.doctor import postgres
from ansible_collections.cistern.core.plugins.module_utils.redis import local_client, trust

OURS, PUBLIC = certificates.Authority.unknown(), certificates.Authority.unknown("a CA that the machine trusts")
PASSWORD = "throw-away"
# The older redis-py on hosts supports only these arguments.
pytestmark = pytest.mark.filterwarnings("ignore:.*lib_name and lib_version will be removed")


class Listener(socketserver.BaseRequestHandler):
    def handle(self):
        with contextlib.suppress(OSError):
            if self.request.recv(len(postgres.SSL_REQUEST), socket.MSG_PEEK) == postgres.SSL_REQUEST:
                self.request.recv(len(postgres.SSL_REQUEST))
                self.request.sendall(b"S")
            with self.server.context.wrap_socket(self.request, server_side=True) as stream:
                self.server.callers.append(stream.getpeercert())
                self.server.received += stream.recv(1000)


@pytest.fixture(autouse=True, params=[0, ssl.VERIFY_X509_STRICT], ids=["Python 3.11", "Python 3.13"])
def machine(request, tmp_path, monkeypatch):
    """Add a public CA to the system trust store, and emulate the verification flags of each Python version.

    Python 3.13 verifies strictly, and the test CAs have no keyUsage extension.
    """
    usual = ssl.create_default_context

    def create_context(**options):
        context = usual(**options)
        context.verify_flags = context.verify_flags & ~ssl.VERIFY_X509_STRICT | request.param
        return context

    monkeypatch.setattr(ssl, "create_default_context", create_context)
    (tmp_path / "public.crt").write_text(PUBLIC.pem())
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "public.crt"))


@pytest.fixture
def server(tmp_path, monkeypatch):
    """A fake server of a local deployment. `present_certificate()` gives it a certificate that expires in `hours`."""

    def present_certificate(authority, address="192.0.2.1", hours=1):
        times = {"since": -2 * certificates.HOUR, "until": hours * certificates.HOUR}
        pair = authority.certificate_for(listener.ca.with_name("shown"), "redis1", address=address, **times)
        listener.context.load_cert_chain(pair["sslcert"], pair["sslkey"])

    monkeypatch.setattr(trust, "FOLDER", str(tmp_path))
    # Skip the retry delays of newer redis-py versions.
    monkeypatch.setattr("redis.retry.sleep", lambda _seconds: None)
    with socketserver.TCPServer(("127.0.0.1", 0), Listener) as listener:
        listener.port, listener.ca = listener.server_address[1], tmp_path / "cache" / trust.AUTHORITIES
        listener.ca.parent.mkdir()
        listener.ca.write_text(OURS.pem())
        listener.ca.with_name(trust.ENDPOINTS).write_text(f"127.0.0.1 {listener.port}\n")
        listener.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        listener.context.load_verify_locations(listener.ca)
        listener.context.verify_mode = ssl.CERT_OPTIONAL
        listener.present_certificate, listener.received, listener.callers = present_certificate, b"", []
        threading.Thread(target=listener.serve_forever, args=[0.01]).start()
        yield listener
        listener.shutdown()


def receives_service_password(server):
    # The fake server never replies.
    with pytest.raises(redis.ConnectionError):
        local_client.connect(["127.0.0.1"], server.port, PASSWORD, "cistern-backup")
    return PASSWORD.encode() in server.received


@pytest.mark.parametrize(
    "authority, host, reached",
    [
        (OURS, "192.0.2.1", True),
        (OURS, "192.0.2.2", False),
        # The host name is not checked on loopback.
        (OURS, "127.0.0.1", True),
        (PUBLIC, "127.0.0.1", False),
        (certificates.Authority.unknown(), "127.0.0.1", False),
    ],
)
@pytest.mark.parametrize("hours", [1, -1])
def test_module_accepts_expired_certificate_only_from_the_deployment_ca(server, authority, host, reached, hours):
    """The module must be able to connect in order to renew the certificate."""
    server.present_certificate(authority, hours=hours)
    outcome = contextlib.nullcontext() if reached else pytest.raises(ssl.SSLCertVerificationError)
    with socket.create_connection(server.server_address) as plain, outcome:
        trust.encrypted(plain, host, str(server.ca), may_have_ended=True).close()


@pytest.mark.parametrize("authority, hours, is_sent", [(OURS, 1, True), (OURS, -1, False), (PUBLIC, 1, False)])
def test_service_sends_its_password_only_to_a_server_with_a_valid_deployment_certificate(
    server, authority, hours, is_sent
):
    """While the server is down, any local user could bind its port and present a certificate from a public CA."""
    server.present_certificate(authority, hours=hours)
    assert receives_service_password(server) == is_sent


def test_running_service_uses_its_renewed_client_certificate(server, tmp_path):
    server.present_certificate(OURS)
    for name in ("first", "second"):
        pair = OURS.certificate_for(tmp_path / name, name)
        for path in pair.values():
            os.replace(path, server.ca.with_name(os.path.basename(path)))
        assert receives_service_password(server)
        assert server.callers[-1]["subject"] == ((("commonName", name),),)


@pytest.mark.parametrize("authority, found", [(OURS, "verified"), (PUBLIC, "refused")])
def test_doctor_verifies_postgresql_against_sslrootcert_only(server, authority, found):
    server.present_certificate(authority, "127.0.0.1")
    url = f"postgresql://chat:{PASSWORD}@127.0.0.1:{server.port}/chat?sslmode=verify-full&sslrootcert={server.ca}"
    assert postgres.observe(url)["tls"] == found
