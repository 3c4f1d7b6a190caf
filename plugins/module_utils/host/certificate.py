"""Decide whether a server's TLS certificate must be replaced, and install a new certificate and key."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import math
import time
import typing
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Annotated

from . import files, fs
from .endpoint import normalize_address
from .findings import Finding
from .records import NOT_SECRET

if typing.TYPE_CHECKING:
    import ssl

DAY = 24 * 3600
# The doctor, `status` and the alert report an expiry no earlier than this, so that a run is always their remedy.
LATEST_RENEWAL_SECONDS = 30 * DAY
# OpenSSL's X509_V_FLAG_PARTIAL_CHAIN and X509_V_ERR_CERT_HAS_EXPIRED. Python defines the first only since 3.10.
PARTIAL_CHAIN, HAS_EXPIRED = 0x80000, 10
CA_MISSING = Finding("TLS_CA_MISSING", "the CA is missing on the controller")
OTHER_CA = Finding("TLS_CERT_OTHER_CA", "the certificate was issued by a different CA")
# Clients that trust only the configured CAs, including Cistern, can no longer connect.
UNTRUSTED = Finding("TLS_CERT_UNTRUSTED", "the certificate was issued by a CA that is no longer trusted")
ROTATION_REQUESTED = Finding.step("TLS_CERT_ROTATION_REQUESTED", "certificate rotation was requested")
INTERRUPTED = Finding("TLS_CERT_RENEWAL_INTERRUPTED", "an earlier run did not finish replacing the key")
CERTIFICATE_MISSING = Finding("TLS_CERT_MISSING", "no certificate is installed")
REISSUED = Finding.step("TLS_CERT_REISSUED", "the controller has a different certificate")
EXPIRED = Finding("TLS_CERT_EXPIRED", "the certificate has expired")
KEY_MISMATCH = Finding("TLS_CERT_KEY_MISMATCH", "the certificate does not match the private key")


@dataclass(frozen=True)
class Pair:
    """Paths of a certificate and its private key."""

    certificate: str
    key: Annotated[str, NOT_SECRET]


@dataclass(frozen=True)
class Certificate(Pair):
    """The desired state of a server's certificate."""

    # Path of the CA bundle on the host.
    ca: str
    # PEM text of the trusted CAs and of the signing CA.
    ca_content: str = ""
    authority: str = ""
    names: list[str] = field(default_factory=list)
    rotate: bool = False
    # Empty if no certificate has been signed in this run.
    certificate_content: str = ""
    # True if an external CA issues the certificate, so Cistern cannot renew it.
    issued: bool = False
    # The client certificate that the machine's services use for mTLS.
    client: Pair | None = None
    # Path and PEM text of the CAs that may issue the certificates of clients and peers. Empty if all in `ca` may.
    client_ca: str = ""
    client_ca_content: str = ""

    @property
    def peer_ca(self) -> str:
        """The path of the CA file with which the server verifies its clients and peers."""
        return self.client_ca or self.ca

    @property
    def bundles(self) -> dict[str, str]:
        """The CA files, as {path: content}."""
        return {self.ca: self.ca_content, **({self.client_ca: self.client_ca_content} if self.client_ca else {})}


@dataclass(frozen=True)
class CertificateState:
    is_bundle_current: bool = True
    # The reasons for replacing the server's certificate and the client certificate.
    renewal: Finding | None = None
    client_renewal: Finding | None = None


def observe_certificate(tls: Certificate | None) -> CertificateState:
    """Check the certificates and the CA bundle on disk, without connecting to the server."""
    if not tls:
        return CertificateState()
    is_current = all(_read_text_or_none(path) == content for path, content in tls.bundles.items())
    return CertificateState(is_current, find_renewal_reason(tls), find_client_certificate_renewal_reason(tls))


def find_renewal_reason(tls: Certificate) -> Finding | None:
    """Return the reason why the server certificate must be replaced, or None if it need not be."""
    if not _has_certificate_and_key(tls):
        return CERTIFICATE_MISSING
    if not tls.authority:
        return CA_MISSING
    reason = _find_renewal_reason(tls)
    return UNTRUSTED if reason and not _is_trusted(tls.certificate, tls.key, tls.ca_content) else reason


def _find_renewal_reason(tls: Certificate) -> Finding | None:
    if tls.issued:
        if not _key_matches_certificate(tls.certificate, tls.key, _stat_certificate_and_key(tls)):
            return KEY_MISMATCH
        if _read_text_or_none(tls.certificate) == tls.certificate_content:
            return None
        has_same_ca = _is_trusted(tls.certificate, tls.key, tls.authority)
        return REISSUED if has_same_ca else OTHER_CA
    return _find_key_pair_renewal_reason(tls, tls, tls.names)


def find_client_certificate_renewal_reason(tls: Certificate, common_name: str = "") -> Finding | None:
    """Return the reason why the mTLS client certificate must be replaced, or None if it need not be.

    Also None without mTLS.
    If `common_name` is set, the certificate's subject must match it.
    """
    pair = tls.client
    if not pair or (_has_certificate_and_key(pair) and not tls.authority):
        return None
    if not _has_certificate_and_key(pair):
        return CERTIFICATE_MISSING
    return _find_key_pair_renewal_reason(pair, tls, (), common_name)


def find_reason_to_renew_client_certificate_now(tls: Certificate | None) -> Finding | None:
    """Return the reason why the mTLS client certificate must be replaced immediately, or None if there is none.

    A certificate whose only problem is that a previous CA issued it can be replaced later, so it also gives None.
    """
    reason = find_client_certificate_renewal_reason(tls) if tls else None
    return None if reason == OTHER_CA else reason


def detect_client_certificate_from_old_ca(tls: Certificate | None) -> Finding | None:
    """Return a reason to renew the mTLS client certificate if it is from an old CA, otherwise None.

    Servers reject a certificate from a CA that they do not trust yet. The reason is therefore returned only once this
    host's CA bundle contains the new CA.
    """
    return (
        OTHER_CA
        if tls
        and find_client_certificate_renewal_reason(tls) == OTHER_CA
        and tls.authority in (_read_text_or_none(tls.ca) or "")
        else None
    )


def _has_certificate_and_key(pair: Pair) -> bool:
    return fs.exists(pair.certificate) and fs.exists(pair.key)


def _stat_certificate_and_key(pair: Pair) -> tuple[tuple[int, int], ...]:
    """Return the inode and mtime of the certificate and key files, for use as a cache key."""
    return tuple((state.st_ino, state.st_mtime_ns) for state in map(fs.stat, (pair.certificate, pair.key)))


def _find_key_pair_renewal_reason(
    pair: Pair, tls: Certificate, names: Iterable[str], common_name: str = ""
) -> Finding | None:
    identity = pair.certificate, pair.key, _stat_certificate_and_key(pair)
    reason = _check_certificate(*identity, tls.authority, tuple(names), common_name)
    if tls.rotate:
        return reason or ROTATION_REQUESTED
    # The role creates this file when it begins a replacement, and install_certificate_and_key() removes it.
    return reason or (INTERRUPTED if fs.exists(f"{pair.key}.new") else None)


@functools.lru_cache(maxsize=8)
def _check_certificate(
    certificate: str, key: str, stamps: object, authority: str, names: tuple[str, ...], common_name: str
) -> Finding | None:
    """Check a certificate's key, CA, expiry and names. Return the reason to replace it, or None if it is valid."""
    if not _key_matches_certificate(certificate, key, stamps):
        # A run was killed between writing the key and writing the certificate.
        return KEY_MISMATCH
    # Imported late, because it takes 20 ms.
    import ssl

    try:
        # Verify against the signing CA only. Other trusted CAs are being phased out.
        decoded = _verify_and_decode_certificate(certificate, key, authority)
    except ssl.SSLCertVerificationError as error:
        return EXPIRED if error.verify_code == HAS_EXPIRED else OTHER_CA
    start, end = (ssl.cert_time_to_seconds(str(decoded[name])) for name in ("notBefore", "notAfter"))
    left = end - time.time()
    # A new certificate would end with the CA too, so only a new CA helps. The controller warns about that.
    if left < max((end - start) / 3, LATEST_RENEWAL_SECONDS) and end < _read_ca_expiry(authority):
        return Finding("TLS_CERT_EXPIRING", f"the certificate expires within {int(left // DAY) + 1} days")
    if common_name and decoded["subject"] != ((("commonName", common_name),),):
        return Finding("TLS_CERT_WRONG_COMMON_NAME", f"the certificate's common name is not {common_name}")
    named = {normalize_address(str(entry[1]).strip()) for entry in decoded.get("subjectAltName", ())}
    if missing := [name for name in names if normalize_address(name) not in named]:
        return Finding("TLS_CERT_NAME_MISMATCH", f"the certificate is not valid for {missing[0]}")
    # A client certificate has no `names` to compare.
    if names and named - {*map(normalize_address, names)}:
        return Finding("TLS_CERT_NAME_MISMATCH", "the certificate has a name that is no longer in the inventory")
    return None


def _read_ca_expiry(authority: str) -> float:
    """Return the Unix time at which the first certificate in PEM text expires, or infinity if it is not a CA's."""
    import ssl

    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata="".join(authority.partition(ssl.PEM_FOOTER)[:2]))
    return min((ssl.cert_time_to_seconds(str(each["notAfter"])) for each in context.get_ca_certs()), default=math.inf)


def _is_trusted(certificate: str, key: str, authorities: str) -> bool:
    """Return whether one of the CAs issued the certificate, ignoring expiry. An unreadable certificate gives True."""
    import ssl

    try:
        _verify_and_decode_certificate(certificate, key, authorities)
    except ssl.SSLCertVerificationError as error:
        return error.verify_code == HAS_EXPIRED
    except ssl.SSLError:
        return True
    return True


@functools.lru_cache(maxsize=8)
def _key_matches_certificate(certificate: str, key: str, _cache_key: object) -> bool:
    import ssl

    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(certificate, key)
    except ssl.SSLError:  # Includes malformed files.
        return False
    return True


def _verify_and_decode_certificate(certificate: str, key: str, authority: str) -> ssl._PeerCertRetDictType:
    """Verify a certificate against a CA and return it as `getpeercert` does. Raises ssl.SSLError.

    Uses an in-memory TLS handshake, because each call of the openssl command takes 50 ms.
    """
    import ssl

    server, client = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    client.check_hostname, client.verify_mode = False, ssl.CERT_NONE
    server.load_verify_locations(cadata=authority)
    server.verify_mode, server.verify_flags = ssl.CERT_REQUIRED, server.verify_flags | PARTIAL_CHAIN
    for context in (server, client):
        context.load_cert_chain(certificate, key)
    to_server, to_client = ssl.MemoryBIO(), ssl.MemoryBIO()
    accepting, connecting = (
        server.wrap_bio(to_server, to_client, server_side=True),
        client.wrap_bio(to_client, to_server),
    )
    for end in (connecting, accepting) * 2:
        with contextlib.suppress(ssl.SSLWantReadError):
            end.do_handshake()
    return accepting.getpeercert() or {}


def disable_rotation_unless_allowed(tls: Certificate | None, may_rotate: bool) -> Certificate | None:
    """Return a copy of the TLS options, with `rotate` (force a new certificate) off unless `may_rotate` is true."""
    return dataclasses.replace(tls, rotate=tls.rotate and may_rotate) if tls else None


def have_tls_files_changed_since(tls: Certificate | None, since: float) -> bool:
    """Return whether the certificate, key or CA bundle changed after the server loaded them at Unix time `since`.

    This happens if a run was killed before the reload, or if two instances share a CA bundle.
    """
    return tls is not None and files.is_any_modified_after([*tls.bundles, tls.certificate, tls.key], since)


def _read_text_or_none(path: str) -> str | None:
    try:
        with fs.open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except FileNotFoundError:
        return None


def install_certificate_and_key(tls: Certificate, user: str) -> None:
    """Install a new TLS key and certificate in quick succession, so that the two files mismatch only briefly."""
    if not tls.certificate_content:
        raise RuntimeError(
            Finding(
                "TLS_CERT_NOT_SIGNED",
                f"no signed certificate is available for the key {tls.key}",
                "Rerun without --tags and --skip-tags, so that the controller signs one",
            )
        )
    with fs.open(f"{tls.key}.new", encoding="utf-8") as file:
        key = file.read()
    # libpq reads both files for each connection, so both are flushed to disk before the first one is replaced.
    files.write_managed_file(files.File(f"{tls.key}.next", user, user, "0600", key))
    files.write_managed_file(files.File(f"{tls.certificate}.next", user, user, "0644", tls.certificate_content))
    if not _key_matches_certificate(f"{tls.certificate}.next", f"{tls.key}.next", object()):
        for path in (f"{tls.key}.next", f"{tls.certificate}.next", f"{tls.key}.new"):
            fs.unlink(path)
        raise RuntimeError(
            Finding(
                "TLS_CERT_KEY_MISMATCH",
                f"the new certificate does not match the new key, so {tls.certificate} was not replaced",
                "Provide a matching certificate and key, and rerun",
            )
        )
    for path in (tls.key, tls.certificate):
        fs.rename(f"{path}.next", path)
    fs.unlink(f"{tls.key}.new")
