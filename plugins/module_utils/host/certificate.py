"""The certificate of a server and its key: whether one is due, and a new one put in place."""

from __future__ import annotations

import contextlib
import functools
import ipaddress
import os
import time
import typing

from ansible_collections.cistern.core.plugins.module_utils.host import files

DAY = 24 * 3600
# X509_V_FLAG_PARTIAL_CHAIN and X509_V_ERR_CERT_HAS_EXPIRED of OpenSSL; Python names the first from 3.10 on
PARTIAL_CHAIN, HAS_EXPIRED = 0x80000, 10
LOST = "[TLS_CA_MISSING] its CA is not on the controller"
OTHER_CA = "[TLS_CERT_OTHER_CA] its certificate is of another CA"
# who trusts the others alone reaches it no more, a run neither
LEFT = "[TLS_CERT_UNTRUSTED] its certificate is of a CA that is trusted no more"
ROTATED = "[TLS_CERT_ROTATION_REQUESTED] a new one is asked for"
NONE = "[TLS_CERT_MISSING] it has none"
REISSUED = "[TLS_CERT_REISSUED] another one lies on the controller"
EXPIRED = "[TLS_CERT_EXPIRED] its certificate has ended"
OTHER_KEY = "[TLS_CERT_KEY_MISMATCH] its certificate is of another key"


class Pair(typing.TypedDict):
    """Paths."""

    certificate: str
    key: str


class Certificate(typing.TypedDict):
    # paths
    ca: str
    certificate: str
    key: str
    # the CAs that are trusted, and the one that signs
    ca_content: str
    authority: str
    names: list[str]
    days_left: int
    rotate: bool
    # empty where the CA has not been asked
    certificate_content: str
    # whether the operator has it from somebody else, who alone makes another
    issued: bool
    # what programs of the machine show to servers, where these ask for it
    client: Pair | None


class CertificateState(typing.TypedDict):
    trusts: bool
    # why a new one is due, as a part of a sentence
    why: str


def observe(tls: Certificate) -> CertificateState:
    """Return {trusts, why}: whether the file of trusted CAs is the wanted one, and why a certificate is due, or ''."""
    return {"trusts": _read(tls["ca"]) == tls["ca_content"], "why": due(tls)}


def due(tls: Certificate) -> str:
    """Return why a new certificate is due, as a part of a sentence; empty where none is."""
    if not _exists(tls):
        return NONE
    if not tls["authority"]:
        return LOST
    why = _why_another(tls)
    return LEFT if why and not _is_trusted(tls["certificate"], tls["key"], tls["ca_content"]) else why


def _why_another(tls):
    if tls.get("issued"):
        if not _belongs(tls["certificate"], tls["key"], _stamps(tls)):
            return OTHER_KEY
        if _read(tls["certificate"]) == tls["certificate_content"]:
            return ""
        stays = _is_trusted(tls["certificate"], tls["key"], tls["authority"])
        return REISSUED if stays else OTHER_CA
    return _judged(tls, tls, tls["names"])


def client_due(tls: Certificate, common_name="") -> str:
    """Return the same of the one that programs of the machine show to servers; empty also where nobody asks for it.

    `common_name` is what a server may know its owner by.
    """
    pair = tls.get("client")
    if not pair or (_exists(pair) and not tls["authority"]):
        return ""
    if not _exists(pair):
        return NONE
    return _judged(pair, tls, (), common_name)


def client_needed(tls: Certificate | None) -> str:
    """Return the same without what client_moves() tells: a run that has begun goes on with the one that is there."""
    why = client_due(tls) if tls else ""
    return "" if why == OTHER_CA else why


def client_moves(tls: Certificate | None) -> str:
    """Return whether programs get one of another CA, as a reason: as soon as the servers here trust that.

    They would refuse who shows it before, the run too that brings them to trust it.
    """
    return OTHER_CA if tls and client_due(tls) == OTHER_CA and tls["authority"] in (_read(tls["ca"]) or "") else ""


def without_connection(tls: Certificate | None) -> dict:
    """Return what drift() reports of the certificates of a machine where nothing answers: {certificate, ..., trusts}.

    Who comes with one that has ended, or trusts a damaged one, gets in nowhere: a run has to know of it.
    """
    if not tls:
        return {}
    trusts = _read(tls["ca"]) == tls["ca_content"]
    return {"certificate": due(tls), "client_certificate": client_due(tls), "trusts": trusts}


def _exists(pair):
    return os.path.exists(pair["certificate"]) and os.path.exists(pair["key"])


def _stamps(pair):
    """Return what changes when a file is written anew."""
    return tuple((state.st_ino, state.st_mtime_ns) for state in map(os.stat, (pair["certificate"], pair["key"])))


def _judged(pair, tls, names, common_name=""):
    files_of = pair["certificate"], pair["key"], _stamps(pair)
    why = _why(*files_of, tls["authority"], tls["days_left"], tuple(names), common_name)
    return why or (ROTATED if tls.get("rotate") else "")


@functools.lru_cache(maxsize=8)
def _why(certificate, key, stamps, authority, days_left, names, common_name):
    """Return why a certificate is no good any more, '' where it is."""
    if not _belongs(certificate, key, stamps):
        # a run was killed between the two
        return OTHER_KEY
    # it takes 20 ms, which a machine without TLS does not pay
    import ssl

    try:
        # not by the CA of now: one that is trusted beside it is on its way out
        shown = _shown(certificate, key, authority)
    except ssl.SSLCertVerificationError as error:
        return EXPIRED if error.verify_code == HAS_EXPIRED else OTHER_CA
    if ssl.cert_time_to_seconds(shown["notAfter"]) < time.time() + days_left * DAY:
        return f"[TLS_CERT_EXPIRING] its certificate ends within {days_left} days"
    if common_name and shown["subject"] != ((("commonName", common_name),),):
        return f"[TLS_CERT_WRONG_COMMON_NAME] its certificate is not that of {common_name}"
    named = {_plain(name) for _kind, name in shown.get("subjectAltName", ())}
    missing = [name for name in names if _plain(name) not in named]
    return f"[TLS_CERT_NAME_MISMATCH] its certificate does not name {missing[0]}" if missing else ""


def _is_trusted(certificate, key, authorities):
    """Whether a certificate is of one of these CAs, be it that it has ended; also where it cannot be shown."""
    import ssl

    try:
        _shown(certificate, key, authorities)
    except ssl.SSLCertVerificationError as error:
        return error.verify_code == HAS_EXPIRED
    except ssl.SSLError:
        return True
    return True


@functools.lru_cache(maxsize=8)
def _belongs(certificate, key, _stamps_of_both):
    """Whether a certificate is of the key beside it."""
    import ssl

    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(certificate, key)
    except ssl.SSLError:  # also where one of them cannot be read
        return False
    return True


def _shown(certificate, key, authority):
    """Return what a certificate says, as a server has it that trusts one CA: {notAfter, subjectAltName}.

    The server and who shows it to it are both here, in memory: openssl takes 50 ms of a machine for each question.
    """
    import ssl

    server, client = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    client.check_hostname, client.verify_mode = False, ssl.CERT_NONE
    server.load_verify_locations(cadata=authority)
    server.verify_mode, server.verify_flags = ssl.CERT_REQUIRED, server.verify_flags | PARTIAL_CHAIN
    for context in (server, client):
        context.load_cert_chain(certificate, key)
    there, back = ssl.MemoryBIO(), ssl.MemoryBIO()
    accepting, connecting = server.wrap_bio(there, back, server_side=True), client.wrap_bio(back, there)
    for end in (connecting, accepting) * 2:
        with contextlib.suppress(ssl.SSLWantReadError):
            end.do_handshake()
    return accepting.getpeercert()


def _plain(name):
    """Return a name or an address in one spelling."""
    try:
        return str(ipaddress.ip_address(name.strip()))
    except ValueError:
        return name.lower()


def of_phase(tls, may):
    """Return what is wanted of a certificate; a new one that is asked for is made in one phase, and not again."""
    return {**tls, "rotate": tls["rotate"] and may} if tls else None


def unread(tls: Certificate | None, since: float) -> bool:
    """Whether there is another certificate, or are other CAs, than a server has that last read them at that time.

    So it is where a run was killed before it told the server, and where two instances have one file of CAs.
    """
    return tls is not None and files.newer([tls["ca"], tls["certificate"], tls["key"]], since)


def _read(path):
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except FileNotFoundError:
        return None


def install(tls: Certificate, user):
    """Put the new key and its certificate in place, one right after the other: connections are made all the time."""
    if not tls["certificate_content"]:
        raise RuntimeError("[TLS_CERT_NOT_SIGNED] the CA has given none")
    attributes = {"owner": user, "group": user}
    with open(f"{tls['key']}.new", encoding="utf-8") as file:
        key = {"path": tls["key"], "content": file.read(), "mode": "0600", **attributes}
    certificate = {"path": tls["certificate"], "content": tls["certificate_content"], "mode": "0644", **attributes}
    files.write(key)
    files.write(certificate)
    os.unlink(f"{tls['key']}.new")
