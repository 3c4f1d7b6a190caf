"""Read and validate the certificate authorities (CAs) on the controller.

A CA directory contains the signing certificate `ca.crt`, its key `ca.key`, and `trusted/*.crt`: additional CAs that are
trusted during a CA rotation.

The variables <role>_ca_certificate and <role>_ca_key replace `ca.crt` and `ca.key`; the rest of the directory still
applies. The parameters `certificate` and `key` are their values, or "".
"""

import ipaddress
import pathlib
import shlex
import time

from ...module_utils.host.certificate import CA_MISSING, OTHER_CA, UNTRUSTED
from ...module_utils.host.codes import insert_after_error_code

# Runs warn this many days before a CA expires.
CA_EXPIRY_WARNING_DAYS = 90
# Ansible parses every file in an inventory directory, except for names that start with a dot.
DEFAULT_PARENT, PREVIOUS_PARENT = ".cistern-pki", "pki"
VAULT_HEADER = b"$ANSIBLE_VAULT"


def get_default_ca_dir(inventory_dir, *names):
    """Return the default CA directory, such as <inventory_dir>/.cistern-pki/citus.

    `names` are the subdirectories: ("citus",) or ("redis", deployment name). Earlier releases used pki/ instead of
    .cistern-pki/. If that older directory contains files, it is returned instead.
    """
    previous, current = (
        pathlib.Path(str(inventory_dir), parent, *map(str, names)) for parent in (PREVIOUS_PARENT, DEFAULT_PARENT)
    )
    return str(previous if any(previous.glob("*")) else current)


def read_ca_settings(variables, role):
    """Return a role's CA settings from a host's variables, as {dir, certificate, key, passphrase}.

    The result contains secrets. `role` is "redis" or "citus".
    """
    return {name: variables[f"{role}_ca_{name}"] for name in ("dir", "certificate", "key", "passphrase")}


def check_controller_has_ca(directory, variable, reports, host_copy, certificate=""):
    """Check that the controller has the CA that signed the hosts' certificates, and return (errors, warnings).

    A lost CA is an error. If no CA exists yet, a warning states that provisioning will create one.

    * directory: the CA directory on the controller.
    * variable: the name of the variable that sets `directory`, for messages.
    * reports: [(host, why it needs a new certificate)]. The reason is None if the host was not inspected.
    * host_copy: the path of ca.crt on the hosts, for messages.
    * certificate: the CA certificate as PEM, if the inventory provides it in a variable.
    """
    holders = ", ".join(dict.fromkeys(host for host, reason in reports if reason in (CA_MISSING, UNTRUSTED)))
    unchecked = ", ".join(dict.fromkeys(host for host, reason in reports if reason is None))
    if holders and certificate:
        return [
            f"[TLS_CA_LOST] {variable.replace('_dir', '_certificate')}: is not the CA that signed the certificates of "
            f"{holders}, so clients and peers would be locked out. Set the variable to the certificate of the signing "
            f"CA; these hosts have a copy in {host_copy}. To replace the CA, keep the previous one in "
            f"{directory}/trusted (docs/certificate-authority.md)"
        ], []
    if holders:
        return [
            f"[TLS_CA_LOST] {variable}: {directory} does not contain the CA that signed the certificates of "
            f"{holders}. A different CA would lock out clients and peers. Restore the directory. If the key is lost, "
            f"copy {host_copy} from a host into the directory and replace the CA (docs/certificate-authority.md)"
        ], []
    if certificate or pathlib.Path(directory, "ca.crt").is_file() or all(reason is None for _host, reason in reports):
        return [], []
    if unchecked:
        return [
            f"[TLS_CA_HOSTS_UNCHECKED] {variable}: {directory} contains no CA, and this run did not check {unchecked} "
            "for existing certificates. Restore the directory, or create a new CA by running the playbook once on all "
            "hosts, without --limit or serial"
        ], []
    return [], [
        f"[TLS_CA_NEW] {variable}: provisioning creates a new CA in {directory}. Back up this directory: later "
        "runs need "
        "it, and git ignores ca.key. A temporary checkout (CI, AWX) loses the CA; see docs/certificate-authority.md"
    ]


def format_subject_alternative_name(address):
    """Return an IP address or host name as a subject alternative name: "IP:..." or "DNS:..."."""
    try:
        return f"IP:{ipaddress.ip_address(address)}"
    except ValueError:
        return f"DNS:{address}"


def read_text_file(path):
    """Return the content of a file on the controller, with exactly one trailing newline."""
    return pathlib.Path(path).read_text(encoding="utf-8").rstrip("\n") + "\n"


def read_signing_ca(directory, certificate=""):
    """Return the PEM certificate of the signing CA, or "" if the controller does not have it."""
    if certificate:
        return certificate.rstrip("\n") + "\n"
    path = pathlib.Path(directory, "ca.crt")
    return read_text_file(path) if path.is_file() else ""


def read_trusted_cas(directory):
    """Return the PEM certificates in the CA directory's trusted/ subdirectory as one string, in file name order."""
    return "".join(map(read_text_file, _list_trusted_ca_files(directory)))


def find_ca_errors(directory, variable, passphrase="", certificate="", key=""):
    """Yield the errors in a CA's certificate and key, whether they come from `directory` or from variables.

    Missing files are not errors. `variable` (redis_ca_dir or citus_ca_dir) is named in the messages.
    """
    own, key_file = pathlib.Path(directory, "ca.crt"), pathlib.Path(directory, "ca.key")
    if pathlib.Path(directory).is_file():
        yield (
            f"[TLS_CA_DIR_IS_FILE] {variable}: {directory} is a file. Set the variable to the directory that contains "
            "this file"
        )
    for path in find_certificates_with_wrong_extension(
        [*pathlib.Path(directory).glob("ca.*"), *pathlib.Path(directory).glob("trusted/*")]
    ):
        yield f"[TLS_FILE_MISNAMED] {variable}: {path} is ignored because of its name. Rename it to {path.stem}.crt"
    existing = [path for path in [own, *_list_trusted_ca_files(directory)] if path.exists()]
    corrupt = [path for path in existing if not is_valid_pem_file(path)]
    for path in corrupt:
        yield f"[TLS_CA_UNREADABLE] {variable}: {path} is corrupt or is not a PEM certificate. Restore the file"
    for path in existing:
        if path not in corrupt and has_private_key(path):
            yield (
                f"[TLS_CERT_CONTAINS_KEY] {variable}: {path} contains a private key, which would be copied to every "
                "host. Remove the key from the file"
            )
    if certificate or key:
        files = {path: read_text_file(path) for path in existing if path not in corrupt}
        if error := _check_ca_variables(variable.removesuffix("_dir"), certificate, key, passphrase, own, files):
            yield error
    elif own not in corrupt and own.exists():
        text = _check_ca_can_sign(
            read_text_file(own), "".join(read_text_file(path) for path in existing if path not in corrupt)
        )
        if text:
            yield insert_after_error_code(f"{variable}: {own}", text)
        text = key_file.exists() and _check_key_file(
            own, key_file, str(passphrase), variable.replace("_dir", "_passphrase")
        )
        if text:
            yield insert_after_error_code(f"{variable}: {key_file}", text)


def _check_ca_variables(prefix, certificate, key, passphrase, own, files):
    """Return the first error in the CA certificate and key variables, such as redis_ca_certificate, or "".

    `own` is the path of ca.crt in the CA directory. `files` is {path: PEM content} for the certificates in that
    directory and its trusted/ subdirectory.
    """
    name = f"{prefix}_certificate"
    if not certificate:
        return f"[TLS_CA_CERTIFICATE_MISSING] {name}: is empty, but {prefix}_key is set. Set both, or remove the key"
    if "PRIVATE KEY-----" in certificate:
        return f"[TLS_CERT_CONTAINS_KEY] {name}: contains a private key. Move the key to {prefix}_key"
    first = _is_pem(certificate) and _load_certificate(certificate)
    if not first:
        return (
            f"[TLS_CA_UNREADABLE] {name}: is not a PEM certificate. Set it to the content of the PEM file, including "
            "the line breaks"
        )
    if own in files and _load_certificate(files[own]) != first:
        return (
            f"[TLS_CA_CONFLICT] {name}: differs from the CA in {own}. If hosts still use that CA, move that file to "
            f"{own.parent}/trusted/. Otherwise remove that file or unset this variable"
        )
    # Hosts receive the variable instead of ca.crt, so ca.crt cannot complete the chain.
    trusted = [certificate, *(text for path, text in files.items() if path != own)]
    if error := _check_ca_can_sign(certificate, "\n".join(trusted)):
        return insert_after_error_code(f"{name}:", error)
    return _check_ca_key_variable(prefix, first, key, passphrase) if key else ""


def _check_ca_key_variable(prefix, certificate, key, passphrase):
    """Return an error if the private key in <role>_ca_key is unreadable or does not match the CA certificate.

    Return "" otherwise. The key is checked in memory and never written to a file.
    """
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives.serialization import load_pem_private_key

    name, is_encrypted = f"{prefix}_key", "ENCRYPTED" in key
    if is_encrypted and not passphrase:
        return f"[TLS_CA_PASSPHRASE_MISSING] {name}: is protected by a passphrase. Set {prefix}_passphrase"
    try:
        loaded = load_pem_private_key(key.encode(), str(passphrase).encode() if is_encrypted else None)
    except (ValueError, TypeError, UnsupportedAlgorithm):
        if is_encrypted:
            return f"[TLS_CA_WRONG_PASSPHRASE] {name}: cannot be decrypted. Correct {prefix}_passphrase"
        return (
            f"[TLS_CA_KEY_UNREADABLE] {name}: is not a PEM private key. Set it to the content of the PEM file, "
            "including the line breaks"
        )
    if passphrase and not is_encrypted:
        return (
            f"[TLS_CA_WRONG_PASSPHRASE] {name}: the key is not encrypted, but a passphrase is set. Remove "
            f"{prefix}_passphrase"
        )
    if loaded.public_key() != certificate.public_key():
        return f"[TLS_CA_KEY_MISMATCH] {name}: is not the key of the first certificate in {prefix}_certificate"
    return ""


def _load_certificate(text):
    """Return the first certificate in PEM content, or None."""
    from cryptography import x509

    try:
        return x509.load_pem_x509_certificate(text.encode())
    except ValueError:
        return None


def find_ca_warnings(directory, variable, is_default=False, certificate=""):
    """Yield a warning if the CA expires soon, lacks keyUsage, or is stored in the former default directory, pki/."""
    if is_default:
        yield from _warn_of_deprecated_ca_dir(pathlib.Path(directory), variable)
    path = pathlib.Path(directory, "ca.crt")
    subject = f"{variable.replace('_dir', '_certificate')}: the CA" if certificate else f"{variable}: {path}"
    text = certificate or (read_text_file(path) if is_valid_pem_file(path) else "")
    authority = _decode_signing_ca(text) if text and _is_pem(text) else None
    expiry = authority and _parse_timestamp(authority["notAfter"])
    if expiry and 0 < expiry - time.time() < CA_EXPIRY_WARNING_DAYS * 24 * 3600:
        yield (
            f"[TLS_CA_EXPIRING] {subject} expires on {_format_date(expiry)}. All certificates that it has signed "
            "become invalid on that date. Replace the CA before then"
        )
    if authority and not _has_key_usage_extension(text):
        reason = "has no keyUsage extension, so clients on Python 3.13 reject the certificates that it signs"
        yield f"[TLS_CA_NO_KEY_USAGE] {subject} {reason}. Replace it with a CA that has keyUsage: keyCertSign, cRLSign"


def _warn_of_deprecated_ca_dir(directory, variable):
    depth = 2 if variable == "citus_ca_dir" else 3
    if directory.parts[-depth:][:1] != (PREVIOUS_PARENT,):
        return
    target = directory.parents[depth - 1].joinpath(DEFAULT_PARENT, *directory.parts[1 - depth :])
    old, new = shlex.quote(str(directory)), shlex.quote(str(target))
    yield (
        f"[TLS_CA_DIR_DEPRECATED] {variable}: the CA is at the previous default location, where Ansible may parse it "
        f"as inventory and git may track its key. Move it: mkdir -p {new} && rmdir {new} && mv {old} {new} && "
        f"echo '*.key' >> {new}/.gitignore"
    )


def check_ca_change_includes_all_hosts(variable, reasons, left_out):
    """Yield an error if this run switches servers to a new CA while --limit excludes some of their peers.

    The excluded peers, listed in `left_out`, may not trust the new CA. `reasons` lists why the hosts in this run need
    new certificates. `variable` is the variable to name in the error.
    """
    if OTHER_CA in reasons and left_out:
        yield (
            f"[TLS_CA_CHANGE_PARTIAL] {variable}: this run switches to a new CA, but --limit excludes "
            f"{', '.join(left_out)}, which may not trust the new CA. Include these hosts"
        )


def _has_key_usage_extension(text):
    """Whether a CA has the keyUsage extension, which RFC 5280 and OpenSSL's VERIFY_X509_STRICT require."""
    from cryptography import x509

    try:
        x509.load_pem_x509_certificate(text.encode()).extensions.get_extension_for_class(x509.KeyUsage)
    except x509.ExtensionNotFound:
        return False
    return True


def find_certificates_with_wrong_extension(paths):
    """Return the certificate files that Cistern would ignore because their names do not end in .crt.

    A file is not reported if a copy with the extension .crt exists.
    """
    extensions = (".crt", ".pem", ".cer", ".cert")
    return [
        path
        for path in sorted(paths)
        if path.suffix != ".crt" and path.suffix.lower() in extensions and not path.with_suffix(".crt").exists()
    ]


def has_private_key(path):
    """Whether a certificate file also contains a private key, as combined PEM files do."""
    return "PRIVATE KEY-----" in read_text_file(path)


def is_valid_pem_file(path):
    """Whether a file contains certificates and OpenSSL can load all of them."""
    try:
        return _is_pem(read_text_file(path))
    except (OSError, ValueError):
        return False


def _is_pem(text):
    import ssl

    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(cadata=text)
    # This includes non-ASCII characters, which the services on the hosts reject.
    except (OSError, ValueError, TypeError):
        return False
    return True


def _list_trusted_ca_files(directory):
    return sorted(pathlib.Path(directory).glob("trusted/*.crt"))


def _decode_ca_certificates(text):
    """Return the decoded CA certificates in valid PEM content, as SSLContext.get_ca_certs() does."""
    import ssl

    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=text)
    return context.get_ca_certs()


def _decode_signing_ca(text):
    """Decode the first certificate in PEM content, which is the signing CA. Return None if it is not a CA."""
    first, end, _others = text.partition("-----END CERTIFICATE-----")
    return next(iter(_decode_ca_certificates(first + end)), None)


def _parse_timestamp(text):
    import ssl

    return ssl.cert_time_to_seconds(text)


def _check_ca_can_sign(own, trusted):
    """Return why clients would reject certificates signed by this CA, or "".

    `own` is the CA certificate and `trusted` contains its chain, both as PEM.
    """
    authority = _decode_signing_ca(own)
    if not authority:
        return "[TLS_CA_CANNOT_SIGN] is not a CA certificate. Use one that has CA:TRUE and keyCertSign"
    not_before, not_after = (_parse_timestamp(authority[name]) for name in ("notBefore", "notAfter"))
    if not_after < time.time():
        return (
            f"[TLS_CA_EXPIRED] expired on {_format_date(not_after)}. Move the expired certificate to trusted/, and "
            "provide a new CA"
        )
    if not_before > time.time():
        return f"[TLS_CA_NOT_YET_VALID] is not valid before {_format_date(not_before)}. Use a CA that is valid now"
    # Clients follow the chain up to a self-signed root.
    by_subject = {each["subject"]: each for each in _decode_ca_certificates(trusted)}
    while authority["issuer"] != authority["subject"]:
        name = ", ".join(value for part in authority["issuer"] for _key, value in part)
        authority = by_subject.pop(authority["issuer"], None)
        if not authority:
            return (
                f"[TLS_CA_CHAIN_INCOMPLETE] was issued by {name}, whose certificate is missing. "
                "Append that certificate to the chain"
            )
    return ""


def _format_date(seconds):
    return time.strftime("%Y-%m-%d", time.gmtime(seconds))


def _check_key_file(certificate, key, passphrase, variable):
    """Return the error in a CA's private key file, or "". A missing passphrase is reported later, when signing."""
    import ssl

    try:
        # With an empty string instead of a function, OpenSSL would prompt on the terminal.
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(certificate, key, password=lambda: passphrase)
    except ssl.SSLError as error:
        if error.reason == "KEY_VALUES_MISMATCH":
            return "[TLS_CA_KEY_MISMATCH] does not match ca.crt. Provide a matching certificate and key"
        if key.read_bytes().startswith(VAULT_HEADER):
            # The signing task decrypts the key and compares it with the certificate.
            return ""
        if b"ENCRYPTED" not in key.read_bytes():
            return (
                "[TLS_CA_KEY_UNREADABLE] is corrupt or is not a PEM private key. Restore the file, "
                f"either unencrypted or encrypted with {variable}"
            )
        return f"[TLS_CA_WRONG_PASSPHRASE] cannot be decrypted. Correct {variable}" if passphrase else ""
    except OSError:
        return ""
    return ""
