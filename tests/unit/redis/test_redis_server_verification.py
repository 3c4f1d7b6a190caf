"""Verification of server certificates, against a TLS listener that records what it receives."""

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
from ansible_collections.cistern.core.plugins.module_utils.redis import library_client, tls

OURS = certificates.Authority.unknown(has_key_usage=False)
PUBLIC = certificates.Authority.unknown("a CA that the machine trusts")
PASSWORD = "throw-away"
SSL_REQUEST = bytes.fromhex("0000000804d2162f")  # PostgreSQL's request to start TLS


class Listener(socketserver.BaseRequestHandler):
    def handle(self):
        with contextlib.suppress(OSError):
            if self.request.recv(len(SSL_REQUEST), socket.MSG_PEEK) == SSL_REQUEST:
                self.request.recv(len(SSL_REQUEST))
                self.request.sendall(b"S")
            with self.server.context.wrap_socket(self.request, server_side=True) as stream:
                self.server.callers.append(stream.getpeercert())
                self.server.received += stream.recv(1000)


@pytest.fixture(autouse=True, params=[0, ssl.VERIFY_X509_STRICT], ids=["Python 3.11", "Python 3.13"])
def machine(request, tmp_path, monkeypatch):
    """Simulate a system that trusts a public CA, with and without Python 3.13's strict check of the CAs' key usage."""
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
    """A listener on a deployment's TLS endpoint. `shows()` sets its certificate, which expires in `hours`."""

    def shows(authority, address="192.0.2.1", hours=1):
        times = {"since": -2 * certificates.HOUR, "until": hours * certificates.HOUR}
        pair = authority.certificate_for(found.ca.with_name("shown"), "redis1", address=address, **times)
        found.context.load_cert_chain(pair["sslcert"], pair["sslkey"])

    monkeypatch.setattr(tls, "DIRECTORY", str(tmp_path))
    with socketserver.TCPServer(("127.0.0.1", 0), Listener) as found:
        found.port, found.ca = found.server_address[1], tmp_path / "cache" / tls.CA_FILE
        found.ca.parent.mkdir()
        found.ca.write_text(OURS.pem())
        found.ca.with_name(tls.ENDPOINTS).write_text(f"127.0.0.1 {found.port}\n")
        found.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        found.context.load_verify_locations(found.ca)
        found.context.verify_mode = ssl.CERT_OPTIONAL
        found.shows, found.received, found.callers = shows, b"", []
        threading.Thread(target=found.serve_forever, args=[0.01]).start()
        yield found
        found.shutdown()


def receives_job_password(server):
    # The listener never replies.
    with pytest.raises(redis.ConnectionError):
        library_client.connect_to_first_address(["127.0.0.1"], server.port, PASSWORD, "cistern-backup")
    return PASSWORD.encode() in server.received


@pytest.mark.parametrize(
    "authority, host, reached",
    [
        (OURS, "192.0.2.1", True),
        (OURS, "192.0.2.2", False),
        # The name is not checked on a loopback address.
        (OURS, "127.0.0.1", True),
        (PUBLIC, "127.0.0.1", False),
        (certificates.Authority.unknown(), "127.0.0.1", False),
    ],
)
@pytest.mark.parametrize("hours", [1, -1])
def test_ansible_modules_verify_the_redis_certificate_but_ignore_its_expiry(server, authority, host, reached, hours):
    """A run must be able to connect in order to renew the certificate."""
    server.shows(authority, hours=hours)
    outcome = contextlib.nullcontext() if reached else pytest.raises(ssl.SSLCertVerificationError)
    with socket.create_connection(server.server_address) as plain, outcome:
        tls.wrap_socket(plain, host, str(server.ca), allow_expired=True).close()


@pytest.mark.parametrize("authority, hours, gets", [(OURS, 1, True), (OURS, -1, False), (PUBLIC, 1, False)])
def test_background_jobs_send_the_password_only_to_a_server_with_a_trusted_certificate(server, authority, hours, gets):
    """While the server is down, any local user could listen on its port with a certificate from a public CA."""
    server.shows(authority, hours=hours)
    assert receives_job_password(server) == gets


def test_running_background_job_picks_up_a_renewed_client_certificate(server, tmp_path):
    server.shows(OURS)
    for name in ("first", "second"):
        pair = OURS.certificate_for(tmp_path / name, name)
        for path in pair.values():
            os.replace(path, server.ca.with_name(os.path.basename(path)))
        assert receives_job_password(server)
        assert server.callers[-1]["subject"] == ((("commonName", name),),)


@pytest.mark.parametrize("authority, found", [(OURS, "verified"), (PUBLIC, "refused")])
def test_doctor_verifies_postgresql_certificates_like_a_verify_full_client(server, authority, found):
    server.shows(authority, "127.0.0.1")
    url = f"postgresql://chat:{PASSWORD}@127.0.0.1:{server.port}/chat?sslmode=verify-full&sslrootcert={server.ca}"
    assert postgres.probe_postgres_url(url).tls == found
