"""Compute and verify the SCRAM-SHA-256 hashes that PostgreSQL stores for passwords."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import hmac
import os
import re


def password_matches_scram_hash(password: str, verifier: str | None) -> bool:
    """Whether a password matches a hash of the form SCRAM-SHA-256$<iterations>:<salt>$<stored>:<server> (RFC 5803)."""
    found = re.fullmatch(r"SCRAM-SHA-256\$(\d+):([^$]+)\$([^:]+):(.+)", verifier or "")
    if not found:
        return False
    iterations, salt, stored, _server = found.groups()
    return hmac.compare_digest(_derive_scram_keys(password, base64.b64decode(salt), int(iterations))[0], stored)


def compute_scram_hash(password: str) -> str:
    """Return the hash that PostgreSQL would store for a password, with a random salt."""
    salt, iterations = os.urandom(16), 4096
    stored, server = _derive_scram_keys(password, salt, iterations)
    return f"SCRAM-SHA-256${iterations}:{base64.b64encode(salt).decode()}${stored}:{server}"


def _derive_scram_keys(password: str, salt: bytes, iterations: int) -> list[str]:
    """Return StoredKey and ServerKey of RFC 5802, in Base64."""
    with contextlib.suppress(ValueError):  # Like the server, use the raw password if SASLprep rejects it.
        # Imported late, so that Redis-only users do not need the community.postgresql collection.
        from ansible_collections.community.postgresql.plugins.module_utils.saslprep import saslprep

        password = saslprep(password)
    salted = hashlib.pbkdf2_hmac("sha256", password.encode(), salt, iterations)
    client, server = (hmac.new(salted, name, hashlib.sha256).digest() for name in (b"Client Key", b"Server Key"))
    return [base64.b64encode(key).decode() for key in (hashlib.sha256(client).digest(), server)]
