"""The real backup programs against an object store that answers with the errors that Amazon S3 documents."""

import contextlib
import http.server
import re
import ssl
import threading

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import (
    BackupFailed,
    Damaged,
    NoRepository,
    NotReachable,
)
from ansible_collections.cistern.core.plugins.module_utils.backup.pgbackrest import PgBackRest
from ansible_collections.cistern.core.plugins.module_utils.backup.restic import Restic
from certificates import Authority
from messages import raises

# {code: (HTTP status, message)}
ERRORS = {
    "InvalidAccessKeyId": (403, "The AWS Access Key Id you provided does not exist in our records."),
    "SignatureDoesNotMatch": (403, "The request signature we calculated does not match the signature you provided."),
    "ExpiredToken": (400, "The provided token has expired."),
    "AuthorizationHeaderMalformed": (400, "The authorization header that you provided is not valid."),
    "RequestTimeTooSkewed": (403, "The difference between the request time and the server's time is too large."),
    "SlowDown": (503, "Please reduce your request rate."),
    # Cistern does not know these.
    "NoSuchAccessPoint": (400, "The specified access point does not exist."),
    "BadChecksum": (400, "The value of the header does not match the expected checksum."),
    "closed connection": (0, ""),
}


@contextlib.contextmanager
def serve(code, tls=None):
    status, message = ERRORS[code]
    body = f'<?xml version="1.0"?><Error><Code>{code}</Code><Message>{message}</Message></Error>'.encode()

    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def handle(self):
            return super().handle() if status else self.rfile.readline()

        def do_HEAD(self):
            self.send_response(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()

        def do_GET(self):
            self.do_HEAD()
            self.wfile.write(body)

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        if tls:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(tls["sslcert"], tls["sslkey"])
            server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server.server_port
        finally:
            server.shutdown()


@contextlib.contextmanager
def open_restic(code, directory):
    (directory / "repository.password").write_text("password")
    keys = {"AWS_ACCESS_KEY_ID": "backup", "AWS_SECRET_ACCESS_KEY": "secret"}
    with serve(code) as port:
        yield Restic(f"s3:http://127.0.0.1:{port}/bucket", keys, str(directory), str(directory))


@contextlib.contextmanager
def open_pgbackrest(code, directory):
    with serve(code, Authority.unknown().certificate_for(directory / "tls", address="127.0.0.1")) as port:
        options = {"type": "s3", "path": "/citus", "storage-port": port, "storage-verify-tls": "n"}
        options |= {"s3-endpoint": "127.0.0.1", "s3-uri-style": "path", "s3-bucket": "bucket", "s3-region": "eu"}
        options |= {"s3-key": "backup", "s3-key-secret": "secret"}
        lines = ["[global]", "io-timeout=1", "allow-root=y", f"lock-path={directory}", "log-level-file=off"]
        lines += [f"repo1-{name}={value}" for name, value in options.items()]
        (directory / "pgbackrest.conf").write_text("\n".join(lines))
        yield PgBackRest(str(directory / "pgbackrest.conf"), "db1")


@pytest.mark.parametrize("code", ["InvalidAccessKeyId", "SignatureDoesNotMatch"])
def test_restic_reports_rejected_credentials_as_such(code, tmp_path):
    with open_restic(code, tmp_path) as restic:
        for call in (lambda: restic.repository_exists(seconds=5), restic.create_repository):
            with raises(NotReachable, "BACKUP_ACCESS_DENIED"):
                call()


@pytest.mark.parametrize(
    ("code", "expected"),
    [
        ("InvalidAccessKeyId", "BACKUP_ACCESS_DENIED"),
        ("ExpiredToken", "BACKUP_ACCESS_DENIED"),
        ("AuthorizationHeaderMalformed", "BACKUP_REGION_WRONG"),
        ("RequestTimeTooSkewed", "BACKUP_CLOCK_SKEWED"),
        ("SlowDown", "BACKUP_REPOSITORY_UNREACHABLE"),
    ],
)
def test_pgbackrest_error_names_the_cause(code, expected, tmp_path):
    with open_pgbackrest(code, tmp_path) as pgbackrest, raises(NotReachable, expected):
        pgbackrest.info()


@pytest.mark.parametrize("code", ["NoSuchAccessPoint", "BadChecksum", "closed connection"])
def test_unknown_error_means_neither_a_missing_nor_a_corrupt_repository(code, tmp_path):
    with open_restic(code, tmp_path) as restic, open_pgbackrest(code, tmp_path) as pgbackrest:
        for call in (
            lambda: restic.call("cat", "config", seconds=3),
            pgbackrest.info,
            lambda: pgbackrest.call("expire", "--repo1-retention-full=1"),
        ):
            with pytest.raises(BackupFailed) as raised:
                call()
            assert not isinstance(raised.value, (NoRepository, Damaged)), raised.value
            assert re.search(f"{code}|{ERRORS[code][1]}", str(raised.value))
