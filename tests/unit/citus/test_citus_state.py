"""Matching SCRAM password hashes, and finding a server's current port."""

import base64
import hashlib
import hmac

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.scram import password_matches_scram_hash
from ansible_collections.cistern.core.plugins.module_utils.citus.server.observe import Server
from citus_servers import CONF, build_server

PASSWORD = r'throw-away#1\of$molecule {für} "dich"'
# The hash that PostgreSQL 15.18 created for it.
VERIFIER = (
    "SCRAM-SHA-256$4096:vHdMDeDWurtpyTbzi4Z9qQ==$EscqI/+DEQYu7sYrHjOVkgL6txiGg5TAyl3bR6Evow0=:"
    "2kDXGIraJcCODOJAdRnHi6EediMCixhZqyij+vZKhlU="
)
# A password that SASLprep (RFC 4013) changes, and its hash from the same server.
SPECIAL = "a\u00a0b\u2168 \u00ad16 letters"
SPECIAL_VERIFIER = (
    "SCRAM-SHA-256$4096:tW1AXKY3SlKN60MV4qKfeQ==$3Jk1hfI/sF+cvXhJj3igD0GG2bRwnveLl1QbUOmRoV4=:"
    "gH5pgbTfo5PgrIXwOmASr1QaLQONLldi1TuOi4mfIA4="
)


def salt_password(password, salt, iterations):
    """Hi() of RFC 5802, written out."""
    block = last = hmac.digest(password, salt + b"\0\0\0\1", "sha256")
    for _turn in range(iterations - 1):
        last = hmac.digest(password, last, "sha256")
        block = bytes(one ^ other for one, other in zip(block, last))
    return block


def make_scram_hash(password, salt, iterations):
    """Build a hash as in RFC 5803: scheme, iterations, salt, stored key and server key."""
    secret = salt_password(password.encode(), salt, iterations)
    stored = hashlib.sha256(hmac.digest(secret, b"Client Key", "sha256")).digest()
    parts = [base64.b64encode(part).decode() for part in (salt, stored, hmac.digest(secret, b"Server Key", "sha256"))]
    return f"SCRAM-SHA-256${iterations}:{parts[0]}${parts[1]}:{parts[2]}"


@pytest.mark.parametrize("iterations", [1, 2, 4096])
@pytest.mark.parametrize("password", ["pencil", PASSWORD, "a" * 200, "16 letters: öäüß", " blanks "])
def test_password_matches_its_generated_scram_hash(password, iterations):
    made = make_scram_hash(password, b"sixteen bytes ..", iterations)
    assert password_matches_scram_hash(password, made)
    assert not password_matches_scram_hash(f"{password} ", made)


def test_password_matches_a_scram_hash_created_by_postgresql():
    assert password_matches_scram_hash(PASSWORD, VERIFIER)
    assert not password_matches_scram_hash(PASSWORD.replace("dich", "mich"), VERIFIER)


def test_scram_hash_applies_saslprep_like_postgresql():
    assert password_matches_scram_hash(SPECIAL, SPECIAL_VERIFIER)


@pytest.mark.parametrize(
    "kept", [None, "", "md5a6343a68d964ca596d9752250d54bb8a", "pencil", "SCRAM-SHA-256$4096:", VERIFIER.split(":")[0]]
)
def test_malformed_or_non_scram_hash_never_matches(kept):
    assert not password_matches_scram_hash("pencil", kept)


@pytest.mark.parametrize(
    ("pid_file", "conf", "port"),
    [
        (None, None, 5432),
        (None, "# port = 1\nport = 6432\n", 6432),
        # During a port change, the server still uses the port that it started with.
        ("7\n/data\n1\n5499\n/run\n", "port = 6432\n", 5499),
        ("7\n", "port = 6432\n", 6432),
    ],
)
def test_current_postgresql_port_comes_from_the_pid_file_or_config(tmp_path, pid_file, conf, port):
    if pid_file:
        (tmp_path / "postmaster.pid").write_text(pid_file, encoding="utf-8")
    server = Server(*build_server({"data_dir": str(tmp_path)}, {"files": {CONF: conf and {"text": conf}}}))
    assert server._find_current_port() == port
