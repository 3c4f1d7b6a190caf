"""Read and validate the certificate authorities (CAs) on the controller.

A CA directory contains the signing certificate `ca.crt`, its key `ca.key`, and `trusted/*.crt`: additional CAs that are
trusted during a CA rotation.

The variables <role>_ca_certificate and <role>_ca_key replace `ca.crt` and `ca.key`; the rest of the directory still
applies. The parameters `certificate` and `key` are their values, or "".
"""

from __future__ import annotations

import dataclasses
import datetime
import ipaddress
import pathlib
import time
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ...module_utils.host.certificate import CA_MISSING, OTHER_CA, UNTRUSTED
from ...module_utils.host.findings import Finding, Severity
from ..ansible_compat import read_vault_file

if TYPE_CHECKING:
    from cryptography import x509

# Runs warn this many days before a CA expires.
CA_EXPIRY_WARNING_DAYS = 90
VAULT_HEADER = b"$ANSIBLE_VAULT"


@dataclass(frozen=True)
class Authority:
    """The variables <role>_ca_dir, _ca_certificate, _ca_key and _ca_passphrase. The last two are secret."""

    dir: str
    certificate: str = ""
    key: str = ""
    passphrase: str = ""


def _prefix(words: str, error: Finding) -> Finding:
    return dataclasses.replace(error, problem=f"{words} {error.problem}")


def check_controller_has_ca(
    directory: str,
    variable: str,
    reports: Sequence[tuple[str, Finding | None]],
    uninspected: Iterable[str],
    host_copy: str,
    certificate: str = "",
) -> list[Finding]:
    """Check that the controller has the CA that signed the hosts' certificates.

    A lost CA is an error. If no CA exists yet, a warning states that provisioning will create one.

    * directory: the CA directory on the controller.
    * variable: the name of the variable that sets `directory`, for messages.
    * reports: (host, why it needs a new certificate, or None) for the inspected hosts.
    * uninspected: the other hosts.
    * host_copy: the path of ca.crt on the hosts, for messages.
    * certificate: the CA certificate as PEM, if the inventory provides it in a variable.
    """
    holders = ", ".join(dict.fromkeys(host for host, reason in reports if reason in (CA_MISSING, UNTRUSTED)))
    unchecked = ", ".join(dict.fromkeys(uninspected))
    if holders and certificate:
        return [
            Finding(
                "TLS_CA_LOST",
                f"is not the CA that signed the certificates of {holders}, so clients and peers would be locked out",
                f"Set the variable to the certificate of the signing CA; these hosts have a copy in {host_copy}. To "
                f"replace the CA, keep the previous one in {directory}/trusted "
                "(docs/infrastructure/certificate-authority.md)",
                subject=variable.replace("_dir", "_certificate"),
            )
        ]
    if holders:
        return [
            Finding(
                "TLS_CA_LOST",
                f"{directory} does not contain the CA that signed the certificates of {holders}. A different CA would "
                "lock out clients and peers",
                "Restore the directory, or the previous value of the variable if you changed or deleted it. If the "
                f"key is lost, copy {host_copy} from a host into the directory and replace the CA "
                "(docs/infrastructure/certificate-authority.md)",
                subject=variable,
            )
        ]
    if certificate or pathlib.Path(directory, "ca.crt").is_file() or not reports:
        return []
    if unchecked:
        return [
            Finding(
                "TLS_CA_HOSTS_UNCHECKED",
                f"{directory} contains no CA, and this run did not check {unchecked} for existing certificates",
                "Restore the directory, or create a new CA by running the playbook once on all hosts, without "
                "--limit or serial",
                subject=variable,
            )
        ]
    return [
        Finding(
            "TLS_CA_NEW",
            f"provisioning creates a new CA in {directory}",
            "Back up this directory: later runs need it, and git ignores ca.key. A temporary checkout (CI, AWX) "
            "loses the CA; see docs/infrastructure/certificate-authority.md",
            subject=variable,
            severity=Severity.WARNING,
        )
    ]


def format_subject_alternative_name(address: str) -> str:
    """Return an IP address or host name as a subject alternative name: "IP:..." or "DNS:..."."""
    try:
        return f"IP:{ipaddress.ip_address(address)}"
    except ValueError:
        return f"DNS:{address}"


def read_text_file(path: pathlib.Path) -> str:
    """Return the content of a file on the controller, with exactly one trailing newline."""
    return pathlib.Path(path).read_text(encoding="utf-8").rstrip("\n") + "\n"


def read_private_key(path: pathlib.Path) -> bytes | None:
    """Return a key file's content without vault encryption, or None if this run cannot decrypt and thus use it."""
    data = path.read_bytes()
    return read_vault_file(str(path.absolute())) if data.startswith(VAULT_HEADER) else data


def read_signing_ca(directory: str, certificate: str = "") -> str:
    """Return the PEM certificate of the signing CA, or "" if the controller does not have it."""
    if certificate:
        return certificate.rstrip("\n") + "\n"
    path = pathlib.Path(directory, "ca.crt")
    return read_text_file(path) if path.is_file() else ""


def read_trusted_cas(directory: str) -> str:
    """Return the PEM certificates in the CA directory's trusted/ subdirectory as one string, in file name order."""
    return "".join(map(read_text_file, list_trusted_ca_files(directory)))


def find_ca_errors(
    directory: str, variable: str, passphrase: str = "", certificate: str = "", key: str = ""
) -> Iterator[Finding]:
    """Yield the errors in a CA's certificate and key, whether they come from `directory` or from variables.

    Missing files are not errors. `variable` (redis_ca_dir or citus_ca_dir) is named in the messages.
    """
    own, key_file = pathlib.Path(directory, "ca.crt"), pathlib.Path(directory, "ca.key")
    if pathlib.Path(directory).is_file():
        yield (
            Finding(
                "TLS_CA_DIR_IS_FILE",
                f"{directory} is a file",
                "Set the variable to the directory that contains this file",
                subject=variable,
            )
        )
    for path in find_certificates_with_wrong_extension(
        [*pathlib.Path(directory).glob("ca.*"), *pathlib.Path(directory).glob("trusted/*")]
    ):
        yield Finding(
            "TLS_FILE_MISNAMED",
            f"{path} is ignored because of its name",
            f"Rename it to {path.stem}.crt",
            subject=variable,
        )
    existing = [path for path in [own, *list_trusted_ca_files(directory)] if path.exists()]
    corrupt = [path for path in existing if not is_valid_pem_file(path)]
    for path in corrupt:
        yield Finding(
            "TLS_CA_UNREADABLE", f"{path} is corrupt or is not a PEM certificate", "Restore the file", subject=variable
        )
    for path in existing:
        if path not in corrupt and has_private_key(path):
            yield (
                Finding(
                    "TLS_CERT_CONTAINS_KEY",
                    f"{path} contains a private key, which would be copied to every host",
                    "Remove the key from the file",
                    subject=variable,
                )
            )
    if certificate or key:
        files = {path: read_text_file(path) for path in existing if path not in corrupt}
        if error := _check_ca_variables(variable.removesuffix("_dir"), certificate, key, passphrase, own, files):
            yield error
    elif own not in corrupt and own.exists():
        if error := _check_ca_can_sign(read_text_file(own)):
            yield _prefix(f"{variable}: {own}", error)
        name = variable.replace("_dir", "_passphrase")
        if key_file.exists() and (error := _check_key_file(own, key_file, str(passphrase), name)):
            yield _prefix(f"{variable}: {key_file}", error)


def _check_ca_variables(
    prefix: str, certificate: str, key: str, passphrase: str, own: pathlib.Path, files: Mapping[pathlib.Path, str]
) -> Finding | None:
    """Return the first error in the CA certificate and key variables, such as redis_ca_certificate.

    `own` is the path of ca.crt in the CA directory. `files` is {path: PEM content} for the certificates in that
    directory and its trusted/ subdirectory.
    """
    name = f"{prefix}_certificate"
    if not certificate:
        return Finding(
            "TLS_CA_CERTIFICATE_MISSING",
            f"is empty, but {prefix}_key is set",
            "Set both, or remove the key",
            subject=name,
        )
    if "PRIVATE KEY-----" in certificate:
        return Finding("TLS_CERT_CONTAINS_KEY", "contains a private key", f"Move the key to {prefix}_key", subject=name)
    first = _load_certificate(certificate) if _is_pem(certificate) else None
    if not first:
        return Finding(
            "TLS_CA_UNREADABLE",
            "is not a PEM certificate",
            "Set it to the content of the PEM file, including the line breaks",
            subject=name,
        )
    if own in files and _load_certificate(files[own]) != first:
        return Finding(
            "TLS_CA_CONFLICT",
            f"differs from the CA in {own}. If hosts still use that CA, move that file to {own.parent}/trusted/. "
            "Otherwise remove that file or unset this variable",
            subject=name,
        )
    if error := _check_ca_can_sign(certificate):
        return error.about(name)
    return _check_ca_key_variable(prefix, first, key, passphrase) if key else None


def _check_ca_key_variable(prefix: str, certificate: x509.Certificate, key: str, passphrase: str) -> Finding | None:
    """Return an error if the private key in <role>_ca_key is unreadable or does not match the CA certificate.

    The key is checked in memory and never written to a file.
    """
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives.serialization import load_pem_private_key

    name, is_encrypted = f"{prefix}_key", "ENCRYPTED" in key
    if is_encrypted and not passphrase:
        return Finding(
            "TLS_CA_PASSPHRASE_MISSING", "is protected by a passphrase", f"Set {prefix}_passphrase", subject=name
        )
    try:
        loaded = load_pem_private_key(key.encode(), str(passphrase).encode() if is_encrypted else None)
    except (ValueError, TypeError, UnsupportedAlgorithm):
        if is_encrypted:
            return Finding(
                "TLS_CA_WRONG_PASSPHRASE", "cannot be decrypted", f"Correct {prefix}_passphrase", subject=name
            )
        return Finding(
            "TLS_CA_KEY_UNREADABLE",
            "is not a PEM private key",
            "Set it to the content of the PEM file, including the line breaks",
            subject=name,
        )
    if passphrase and not is_encrypted:
        return Finding(
            "TLS_CA_WRONG_PASSPHRASE",
            "the key is not encrypted, but a passphrase is set",
            f"Remove {prefix}_passphrase",
            subject=name,
        )
    if loaded.public_key() != certificate.public_key():
        return Finding(
            "TLS_CA_KEY_MISMATCH", f"is not the key of the first certificate in {prefix}_certificate", subject=name
        )
    return None


def _load_certificate(text: str) -> x509.Certificate | None:
    """Return the first certificate in PEM content, or None."""
    from cryptography import x509

    try:
        return x509.load_pem_x509_certificate(text.encode())
    except ValueError:
        return None


def find_ca_warnings(directory: str, variable: str, certificate: str = "") -> Iterator[Finding]:
    """Yield a warning if the CA expires soon or lacks keyUsage."""
    path = pathlib.Path(directory, "ca.crt")
    subject = f"{variable.replace('_dir', '_certificate')}: the CA" if certificate else f"{variable}: {path}"
    text = certificate or (read_text_file(path) if is_valid_pem_file(path) else "")
    if not (chain := _load_chain(text) if text and _is_pem(text) else []):
        return
    # Clients verify the whole chain. An expired signing CA is an error.
    ends = (get_validity(each)[1].timestamp() for each in chain)
    expiry = min((each for each in ends if each > time.time()), default=0)
    if 0 < expiry - time.time() < CA_EXPIRY_WARNING_DAYS * 24 * 3600:
        yield (
            Finding(
                "TLS_CA_EXPIRING",
                f"{subject} expires on {_format_date(expiry)}. All certificates that it has signed become invalid on "
                "that date",
                "Replace the CA before then (docs/infrastructure/certificate-authority.md)",
                severity=Severity.WARNING,
            )
        )
    if not _has_key_usage_extension(chain[0]):
        reason = "has no keyUsage extension, so clients on Python 3.13 reject the certificates that it signs"
        yield Finding(
            "TLS_CA_NO_KEY_USAGE",
            f"{subject} {reason}",
            "Replace it with a CA that has keyUsage: keyCertSign, cRLSign",
            severity=Severity.WARNING,
        )


def check_ca_change_includes_all_hosts(
    variable: str, reasons: Collection[Finding | None], left_out: Sequence[str]
) -> Iterator[Finding]:
    """Yield an error if this run switches servers to a new CA while --limit excludes some of their peers.

    The excluded peers, listed in `left_out`, may not trust the new CA. `reasons` lists why the hosts in this run need
    new certificates. `variable` is the variable to name in the error.
    """
    if OTHER_CA in reasons and left_out:
        yield (
            Finding(
                "TLS_CA_CHANGE_PARTIAL",
                f"this run switches to a new CA, but --limit excludes {', '.join(left_out)}, which may not trust the "
                "new CA",
                "Include these hosts",
                subject=variable,
            )
        )


def _has_key_usage_extension(authority: x509.Certificate) -> bool:
    """Whether a CA has the keyUsage extension, which RFC 5280 and OpenSSL's VERIFY_X509_STRICT require."""
    from cryptography import x509

    return any(isinstance(each.value, x509.KeyUsage) for each in authority.extensions)


def find_certificates_with_wrong_extension(paths: Iterable[pathlib.Path]) -> list[pathlib.Path]:
    """Return the certificate files that Cistern would ignore because their names do not end in .crt.

    A file is not reported if a copy with the extension .crt exists.
    """
    extensions = (".crt", ".pem", ".cer", ".cert")
    return [
        path
        for path in sorted(paths)
        if path.suffix != ".crt" and path.suffix.lower() in extensions and not path.with_suffix(".crt").exists()
    ]


def has_private_key(path: pathlib.Path) -> bool:
    """Whether a certificate file also contains a private key, as combined PEM files do."""
    return "PRIVATE KEY-----" in read_text_file(path)


def is_valid_pem_file(path: pathlib.Path) -> bool:
    """Whether a file contains certificates and OpenSSL can load all of them."""
    try:
        return _is_pem(read_text_file(path))
    except (OSError, ValueError):
        return False


def _is_pem(text: str) -> bool:
    import ssl

    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(cadata=text)
    # This includes non-ASCII characters, which the services on the hosts reject.
    except (OSError, ValueError, TypeError):
        return False
    return True


def list_trusted_ca_files(directory: str) -> list[pathlib.Path]:
    return sorted(pathlib.Path(directory).glob("trusted/*.crt"))


def list_issued_certificate_files(directory: str) -> list[pathlib.Path]:
    return sorted(pathlib.Path(directory).glob("issued/*.crt"))


def is_issued_by(one: x509.Certificate, authority: x509.Certificate) -> bool:
    from cryptography.exceptions import InvalidSignature

    try:
        one.verify_directly_issued_by(authority)
    except (ValueError, TypeError, InvalidSignature):
        return False
    return True


def get_validity(certificate: x509.Certificate) -> tuple[datetime.datetime, datetime.datetime]:
    if hasattr(certificate, "not_valid_before_utc"):
        return certificate.not_valid_before_utc, certificate.not_valid_after_utc
    # Ubuntu 24.04 has cryptography 41, which returns UTC without a time zone.
    utc = datetime.timezone.utc
    return certificate.not_valid_before.replace(tzinfo=utc), certificate.not_valid_after.replace(tzinfo=utc)


def _is_ca(certificate: x509.Certificate) -> bool:
    """Whether OpenSSL accepts a certificate as an issuer; see X509_check_ca(3)."""
    from cryptography import x509

    extensions = {type(each.value): each.value for each in certificate.extensions}
    if (usage := extensions.get(x509.KeyUsage)) and not usage.key_cert_sign:
        return False
    if constraints := extensions.get(x509.BasicConstraints):
        return constraints.ca
    return bool(usage) or (certificate.version == x509.Version.v1 and certificate.issuer == certificate.subject)


def _load_chain(text: str) -> list[x509.Certificate]:
    """Return the CA certificates in PEM content, or [] unless the first certificate, the signing CA, is one."""
    from cryptography import x509

    try:
        chain = x509.load_pem_x509_certificates(text.encode())
        return [*filter(_is_ca, chain)] if _is_ca(chain[0]) else []
    except (ValueError, x509.DuplicateExtension):
        return []


def _check_ca_can_sign(own: str) -> Finding | None:
    """Return why clients would reject certificates signed by this CA.

    `own` is the CA certificate and its chain, as PEM. A root in trusted/ does not complete the chain, because the
    servers would accept all of its certificates from clients.
    """
    if not (chain := _load_chain(own)):
        return Finding("TLS_CA_CANNOT_SIGN", "is not a CA certificate", "Use one that has CA:TRUE and keyCertSign")
    not_before, not_after = (each.timestamp() for each in get_validity(chain[0]))
    if not_after < time.time():
        return Finding(
            "TLS_CA_EXPIRED",
            f"expired on {_format_date(not_after)}",
            "Move the expired certificate to trusted/, and provide a new CA",
        )
    if not_before > time.time():
        return Finding(
            "TLS_CA_NOT_YET_VALID", f"is not valid before {_format_date(not_before)}", "Use a CA that is valid now"
        )
    # Clients follow the chain up to a self-signed root.
    by_subject = {each.subject: each for each in chain}
    authority = chain[0]
    while authority.issuer != authority.subject:
        if authority.issuer not in by_subject:
            return Finding(
                "TLS_CA_CHAIN_INCOMPLETE",
                f"was issued by {authority.issuer.rfc4514_string()}, whose certificate is missing",
                "Append that certificate to the chain",
            )
        authority = by_subject.pop(authority.issuer)
    return None


def _format_date(seconds: float) -> str:
    return time.strftime("%Y-%m-%d", time.gmtime(seconds))


def _check_key_file(certificate: pathlib.Path, key: pathlib.Path, passphrase: str, variable: str) -> Finding | None:
    """Return the error in a CA's private key file. A missing passphrase is reported later, when signing."""
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives.serialization import load_pem_private_key

    try:
        text = read_private_key(key)
    except OSError:
        return None
    is_encrypted = b"ENCRYPTED" in (text or b"")
    if text is None or (is_encrypted and not passphrase):
        return None
    try:
        # The validation of an RSA key takes up to a second, and only the public part is used here.
        loaded = load_pem_private_key(
            text, passphrase.encode() if is_encrypted else None, unsafe_skip_rsa_key_validation=True
        )
    except (ValueError, TypeError, UnsupportedAlgorithm):
        if is_encrypted:
            return Finding("TLS_CA_WRONG_PASSPHRASE", "cannot be decrypted", f"Correct {variable}")
        return Finding(
            "TLS_CA_KEY_UNREADABLE",
            "is corrupt or is not a PEM private key",
            f"Restore the file, either unencrypted or encrypted with {variable}",
        )
    authority = _load_certificate(read_text_file(certificate))
    if authority and authority.public_key() != loaded.public_key():
        return Finding("TLS_CA_KEY_MISMATCH", "does not match ca.crt", "Provide a matching certificate and key")
    return None
