"""Certificates that the operator has from somebody else: they lie in the folder of the CA, one for each host.

`issued/<inventory name>.crt` and `.key`, beside the `ca.crt` that they are of. Nobody here can make another.
"""

import contextlib
import datetime
import ipaddress
import pathlib

from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_prefix
from ansible_collections.cistern.core.plugins.plugin_utils.common import certificates

FOLDER = "issued"


def certificate(folder, host):
    """Return the certificate of a host, with what stands between it and the CA; '' where there is none."""
    path = _path(folder, host, "crt")
    return certificates.text_of(path) if host and path.is_file() else ""


def common_name(text):
    """Return the name by which a server knows who shows a certificate to it; '' where it has none."""
    from cryptography import x509

    names = x509.load_pem_x509_certificate(text.encode()).subject.get_attributes_for_oid(x509.NameOID.COMMON_NAME)
    return str(names[0].value) if names else ""


def problems(folder, host, address, role, values, is_shown=False):
    """Yield what is wrong with that of a host, and with its CA, as sentences about variables of a role, redis or citus.

    `folder` is that of the CA, `address` where clients connect; `is_shown` says that other servers get to see it, too.
    `values` are the host's variables.
    """
    given = {name: str(values.get(f"{role}_ca_{name}") or "") for name in ("passphrase", "certificate", "key")}
    of_authority = [*certificates.problems(folder, f"{role}_ca_dir", **given)]
    yield from of_authority
    paths = [_path(folder, host, kind) for kind in ("crt", "key")]
    for path in certificates.misnamed(_path(folder, host, kind) for kind in ("pem", "cer", "cert")):
        if path.is_file():
            names = f"call it {paths[0].name}, and its key {paths[1].name}"
            yield f"[TLS_FILE_MISNAMED] {role}_ca_dir: {path} is not read by this name; {names}"
            return
    there = [path for path in paths if path.is_file()]
    if of_authority or not there:
        return
    missing = [path for path in paths if path not in there]
    if missing:
        yield (
            f"[TLS_KEY_PAIR_INCOMPLETE] {role}_ca_dir: {missing[0]} is missing beside {there[0].name}; put it there, "
            "or take both away"
        )
        return
    source = f"{role}_ca_certificate" if given["certificate"] else pathlib.Path(folder, "ca.crt")
    for text in _wrong(
        certificates.signing_authority(folder, given["certificate"]), source, paths, address, role, is_shown
    ):
        yield with_prefix(f"{role}_ca_dir: {paths[0]}", text)


def unused(folder, hosts, role):
    """Yield that certificates are in nobody's name while some of `hosts`, which are of this CA, have none."""
    names = {path.stem for path in pathlib.Path(folder, FOLDER).glob("*.crt")}
    strays, without = sorted(names - {*hosts}), [host for host in hosts if host not in names]
    if strays and without:
        yield (
            f"[TLS_CERT_UNUSED] {role}_ca_dir: no host is called as {', '.join(f'{name}.crt' for name in strays)} in "
            f"{folder}/{FOLDER}; "
            f"what is meant for {' or '.join(without)} has that name, as {without[0]}.crt"
        )


def _path(folder, host, kind):
    return pathlib.Path(folder, FOLDER, f"{host}.{kind}")


def _wrong(authorities, source, pair, address, role, is_shown):
    # it takes 30 ms, which only those pay who have such certificates
    from cryptography import x509
    from cryptography.hazmat.primitives import serialization

    path, key_path = pair
    if not authorities:
        yield f"[TLS_CA_MISSING] is of a CA that is not there; write its certificate into {source}"
        return
    try:
        own, *between = x509.load_pem_x509_certificates(path.read_bytes())
        trusted = x509.load_pem_x509_certificates(authorities.encode())
        key_text = key_path.read_bytes()
        encrypted = key_text.startswith(certificates.VAULT_HEADER)
        key = None if encrypted else serialization.load_pem_private_key(key_text, None)
    except (ValueError, TypeError):
        own = None
    # the first of several is read where another is damaged, which a server does not take
    if not own or not certificates.is_whole(path):
        yield (
            "[TLS_CERT_UNREADABLE] or what lies beside it is no certificate, or no key without a passphrase, in PEM; "
            "write them anew"
        )
        return
    if key and key.public_key() != own.public_key():
        yield f"[TLS_CERT_KEY_MISMATCH] is of another key than {key_path.name}; put the two there that belong together"
    if certificates.has_key(path):
        yield (
            f"[TLS_CERT_CONTAINS_KEY] has a private key, which all on the host may read; leave that to {key_path.name}"
        )
    if own.not_valid_before_utc > datetime.datetime.now(datetime.timezone.utc):
        yield f"[TLS_CERT_NOT_YET_VALID] is not valid before {own.not_valid_before_utc:%Y-%m-%d}; put one there that is"
    if own.not_valid_after_utc < datetime.datetime.now(datetime.timezone.utc):
        yield f"[TLS_CERT_EXPIRED] ended on {own.not_valid_after_utc:%Y-%m-%d}; put one there that is valid"
    if not _reaches([own, *between], trusted):
        yield (
            f"[TLS_CERT_UNTRUSTED] does not lead to {source}; put the certificates between them below it, "
            "or the right CA there"
        )
    if not _names(own, address):
        yield (
            f"[TLS_CERT_NAME_MISMATCH] does not name {address}, where clients connect ({role}_address); "
            "have one issued that does"
        )
    if not _is_for(own, "SERVER_AUTH"):
        yield (
            "[TLS_CERT_NO_SERVER_AUTH] is for clients alone, and a server shows it; have one issued for serverAuth, too"
        )
    elif is_shown and not _is_for(own, "CLIENT_AUTH"):
        yield (
            "[TLS_CERT_NO_CLIENT_AUTH] is for servers alone, and nodes show it to each other; "
            "have one issued for clientAuth, too"
        )


def _reaches(chain, trusted):
    """Whether a CA that is trusted has issued the first of a chain, or one that is reached by it."""
    for number, one in enumerate(chain):
        if any(_issued(one, authority) for authority in trusted):
            return True
        if not _issued(one, *chain[number + 1 : number + 2]):
            return False
    return False


def _issued(one, authority=None):
    from cryptography.exceptions import InvalidSignature

    try:
        one.verify_directly_issued_by(authority)
    except (ValueError, TypeError, InvalidSignature):
        return False
    return True


def _names(own, address):
    """Whether clients that connect to an address, or a name, take the certificate for its own."""
    from cryptography import x509

    try:
        names = own.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    except x509.ExtensionNotFound:
        return False
    with contextlib.suppress(ValueError):
        return ipaddress.ip_address(address) in names.get_values_for_type(x509.IPAddress)
    domain = f"*.{address.partition('.')[2]}"
    return bool({address.lower(), domain.lower()} & {name.lower() for name in names.get_values_for_type(x509.DNSName)})


def _is_for(own, use):
    """Whether a certificate is taken for that of a server, or of a client."""
    from cryptography import x509

    try:
        uses = own.extensions.get_extension_for_class(x509.ExtendedKeyUsage).value
    except x509.ExtensionNotFound:
        return True
    return getattr(x509.ExtendedKeyUsageOID, use) in uses
