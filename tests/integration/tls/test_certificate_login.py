"""Login by client certificate, against a real server. It needs Redis 8.6 or later."""

import socket
import subprocess
import time

import certificates
import conda
import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis import acl, connection, tls
from ansible_collections.cistern.core.plugins.module_utils.redis.connection import Connection, decode_reply

pytestmark = pytest.mark.newest_server
HOST = "127.0.0.1"
CONF = """
port 0
save ""
tls-port {port}
tls-cert-file {pair[sslcert]}
tls-key-file {pair[sslkey]}
tls-ca-cert-file {ca}
tls-auth-clients yes
tls-auth-clients-user CN
requirepass sixteen-letters-secret
user default {default}
{chat}
"""


@pytest.fixture(scope="module")
def authority():
    return certificates.Authority.unknown()


@pytest.fixture(params=["on", "off"])
def default(request):
    return request.param


@pytest.fixture
def whoami(authority, default, tmp_path, monkeypatch):
    """Return a function that connects with a certificate for a name, and returns the result of ACL WHOAMI."""
    with socket.create_server((HOST, 0)) as free:
        port = free.getsockname()[1]
    (tmp_path / "ca.crt").write_text(authority.pem())
    monkeypatch.setattr(tls, "find_ca_file", lambda *_endpoint: str(tmp_path / "ca.crt"))
    chat = acl.format_acl_user_line(acl.User("chat", "+acl|whoami"))
    pair = authority.certificate_for(tmp_path / "server", "redis1", address=HOST)
    text = CONF.format(
        port=port, pair=pair, ca=tmp_path / "ca.crt", default=f"{default} #{'0' * 64} ~* &* +@all", chat=chat
    )
    (tmp_path / "redis.conf").write_text(text)
    program = conda.install("redis-server") / "redis-server"
    server = subprocess.Popen([program, "redis.conf"], cwd=tmp_path, stdout=subprocess.DEVNULL)

    def query(name, by=authority):
        files = by.certificate_for(tmp_path / f"client-{time.monotonic_ns()}", name)
        monkeypatch.setattr(Connection, "client_certificate", (files["sslcert"], files["sslkey"]))
        with Connection(HOST, port) as connection:
            return decode_reply(connection.call("ACL", "WHOAMI"))

    for _attempt in range(100):
        try:
            socket.create_connection((HOST, port)).close()
            break
        except ConnectionRefusedError:
            time.sleep(0.05)
    yield query
    server.kill()
    server.wait()


def test_client_certificate_authenticates_the_acl_user_named_in_its_common_name(whoami, default):
    assert whoami("chat") == "chat"
    for name in ("programs of redis1", "redis1", *(["default"] if default == "off" else [])):
        with pytest.raises(connection.ErrorReply, match="NOAUTH"):
            whoami(name)
    with pytest.raises(OSError):
        whoami("chat", by=certificates.Authority.unknown())
