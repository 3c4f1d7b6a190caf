"""Certificates, and the CAs that sign them, as they lie on the controller.

A CA has a folder: `ca.crt`, the one that signs, its `ca.key`, and `trusted/*.crt`, those that count beside it while
servers move from one to another.

The variables <role>_ca_certificate and <role>_ca_key replace `ca.crt` and `ca.key`; the rest of the directory still
applies. The parameters `certificate` and `key` are their values, or "".
"""

import ipaddress
import pathlib
import shlex
import time

from ansible_collections.cistern.core.plugins.module_utils.host.certificate import LEFT, LOST, OTHER_CA
from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_prefix

# So long before a CA ends, runs tell of it.
DAYS_BEFORE = 90
# Ansible parses every file in an inventory directory, except for names that start with a dot.
DEFAULT_PARENT, PREVIOUS_PARENT = ".cistern-pki", "pki"
VAULT_HEADER = b"$ANSIBLE_VAULT"


def default_ca_dir(inventory_dir, *names):
    """Return the default CA directory for the names ("citus") or ("redis", deployment).

    The previous default remains in use while it contains files, so that an upgrade does not create a second CA.
    """
    previous, current = (
        pathlib.Path(str(inventory_dir), parent, *map(str, names)) for parent in (PREVIOUS_PARENT, DEFAULT_PARENT)
    )
    return str(previous if any(previous.glob("*")) else current)


def read_authority(variables, role):
    """Return {dir, certificate, key, passphrase}: the CA in a host's variables, for the certificates role.

    The result contains secrets. `role` is "redis" or "citus".
    """
    return {name: variables[f"{role}_ca_{name}"] for name in ("dir", "certificate", "key", "passphrase")}


def check_presence(folder, variable, reports, host_copy, certificate=""):
    """Return (errors, warnings) about a CA that is lost, or that the run would create.

    `reports` are (host, reason for a new certificate) for all servers that use the CA. The reason is None for a host
    that was not observed. `host_copy` is the path of ca.crt on the hosts.
    """
    holders = ", ".join(dict.fromkeys(host for host, why in reports if why in (LOST, LEFT)))
    unchecked = ", ".join(dict.fromkeys(host for host, why in reports if why is None))
    if holders and certificate:
        return [
            f"[TLS_CA_LOST] {variable.replace('_dir', '_certificate')}: is not the CA that signed the certificates of "
            f"{holders}, so clients and peers would be locked out. Set it to that CA ({host_copy} on a host). To "
            f"replace the CA, keep the previous one in {folder}/trusted (docs/certificate-authority.md)"
        ], []
    if holders:
        return [
            f"[TLS_CA_LOST] {variable}: {folder} does not contain the CA that signed the certificates of {holders}. "
            f"A different CA would lock out clients and peers. Restore the directory. If the key is lost, copy "
            f"{host_copy} from a host into it and replace the CA (docs/certificate-authority.md)"
        ], []
    if certificate or pathlib.Path(folder, "ca.crt").is_file() or all(why is None for _host, why in reports):
        return [], []
    if unchecked:
        return [
            f"[TLS_CA_HOSTS_UNCHECKED] {variable}: {folder} contains no CA, and this run did not check {unchecked} for "
            "existing certificates. Restore the directory, or run once on all hosts, without --limit or serial, to "
            "create the CA"
        ], []
    return [], [
        f"[TLS_CA_NEW] {variable}: provisioning creates a new CA in {folder}. Back up this directory: later runs need "
        "it, and git ignores ca.key. A temporary checkout (CI, AWX) loses the CA; see docs/certificate-authority.md"
    ]


def alternative_name(address):
    """Return an address as a certificate names it."""
    try:
        return f"IP:{ipaddress.ip_address(address)}"
    except ValueError:
        return f"DNS:{address}"


def text_of(path):
    """Return the text of a file of the controller, with one line break at its end."""
    return pathlib.Path(path).read_text(encoding="utf-8").rstrip("\n") + "\n"


def signing_authority(folder, certificate=""):
    """Return the certificate of the CA that signs; '' where it is not on the controller, or not there yet."""
    if certificate:
        return certificate.rstrip("\n") + "\n"
    path = pathlib.Path(folder, "ca.crt")
    return text_of(path) if path.is_file() else ""


def trusted_authorities(folder):
    """Return the certificates of CAs that are trusted beside the one that signs, in the order of their names."""
    return "".join(map(text_of, _beside(folder)))


def problems(folder, variable, passphrase="", certificate="", key=""):
    """Yield what is wrong with the files and variables of a CA, as sentences; `variable` names its folder.

    A server that is given a damaged one lets nobody in any more. What is not there is not missed here.
    """
    own, key_file = pathlib.Path(folder, "ca.crt"), pathlib.Path(folder, "ca.key")
    if pathlib.Path(folder).is_file():
        yield f"[TLS_CA_DIR_IS_FILE] {variable}: {folder} is a file; write the folder that it is in"
    for path in misnamed([*pathlib.Path(folder).glob("ca.*"), *pathlib.Path(folder).glob("trusted/*")]):
        yield f"[TLS_FILE_MISNAMED] {variable}: {path} is not read by this name; call it {path.stem}.crt"
    there = [path for path in [own, *_beside(folder)] if path.exists()]
    wrong = [path for path in there if not is_whole(path)]
    for path in wrong:
        yield f"[TLS_CA_UNREADABLE] {variable}: {path} is damaged, or no certificate in PEM; put that file there again"
    for path in there:
        if path not in wrong and has_key(path):
            yield (
                f"[TLS_CERT_CONTAINS_KEY] {variable}: {path} has a private key, which every host would get to read; "
                "take that out of it"
            )
    if certificate or key:
        files = {path: text_of(path) for path in there if path not in wrong}
        if error := _check_variables(variable.removesuffix("_dir"), certificate, key, passphrase, own, files):
            yield error
    elif own not in wrong and own.exists():
        text = _cannot_sign(text_of(own), "".join(text_of(path) for path in there if path not in wrong))
        if text:
            yield with_prefix(f"{variable}: {own}", text)
        text = key_file.exists() and _wrong_key(own, key_file, str(passphrase), variable.replace("_dir", "_passphrase"))
        if text:
            yield with_prefix(f"{variable}: {key_file}", text)


def _check_variables(prefix, certificate, key, passphrase, own, files):
    """Return the first error in the CA variables, or "". `files` is {path: PEM} of `own` (ca.crt) and trusted/."""
    name = f"{prefix}_certificate"
    if not certificate:
        return f"[TLS_CA_CERTIFICATE_MISSING] {name}: is empty, but {prefix}_key is set. Set both, or remove the key"
    if "PRIVATE KEY-----" in certificate:
        return f"[TLS_CERT_CONTAINS_KEY] {name}: contains a private key. Move the key to {prefix}_key"
    first = _is_pem(certificate) and _load_certificate(certificate)
    if not first:
        return f"[TLS_CA_UNREADABLE] {name}: is not a PEM certificate. Set it to the content, with its line breaks"
    if own in files and _load_certificate(files[own]) != first:
        return (
            f"[TLS_CA_CONFLICT] {name}: differs from the CA in {own}. If hosts still use that CA, move the file to "
            f"{own.parent}/trusted/. Otherwise remove the file or the variable"
        )
    # Hosts receive the variable instead of ca.crt, so ca.crt cannot complete the chain.
    trusted = [certificate, *(text for path, text in files.items() if path != own)]
    if error := _cannot_sign(certificate, "\n".join(trusted)):
        return with_prefix(f"{name}:", error)
    return _check_key_variable(prefix, first, key, passphrase) if key else ""


def _check_key_variable(prefix, certificate, key, passphrase):
    """Unlike _wrong_key(), work in memory: the ssl module reads keys only from files."""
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
        return f"[TLS_CA_KEY_UNREADABLE] {name}: is not a PEM private key. Set it to the content, with its line breaks"
    if passphrase and not is_encrypted:
        return f"[TLS_CA_WRONG_PASSPHRASE] {name}: has no passphrase. Remove {prefix}_passphrase"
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


def risks(folder, variable, is_default=False, certificate=""):
    """Yield warnings about a CA that expires soon, that some clients reject, or that is at the previous default."""
    if is_default:
        yield from _warn_of_previous_default(pathlib.Path(folder), variable)
    path = pathlib.Path(folder, "ca.crt")
    subject = f"{variable.replace('_dir', '_certificate')}: the CA" if certificate else f"{variable}: {path}"
    text = certificate or (text_of(path) if is_whole(path) else "")
    authority = _first_of(text) if text and _is_pem(text) else None
    ends = authority and _seconds(authority["notAfter"])
    if ends and 0 < ends - time.time() < DAYS_BEFORE * 24 * 3600:
        yield (
            f"[TLS_CA_EXPIRING] {subject} ends on {_day(ends)}, and what it has signed with it; "
            "move to another CA before"
        )
    if authority and not _has_key_usage(text):
        why = "does not say what its key is for, and clients on Python 3.13 refuse what it has signed"
        yield (f"[TLS_CA_NO_KEY_USAGE] {subject} {why}; move to another CA, which has keyUsage: keyCertSign, cRLSign")


def _warn_of_previous_default(folder, variable):
    depth = 2 if variable == "citus_ca_dir" else 3
    if folder.parts[-depth:][:1] != (PREVIOUS_PARENT,):
        return
    target = folder.parents[depth - 1].joinpath(DEFAULT_PARENT, *folder.parts[1 - depth :])
    old, new = shlex.quote(str(folder)), shlex.quote(str(target))
    yield (
        f"[TLS_CA_DIR_DEPRECATED] {variable}: the CA is at the previous default location, where Ansible may parse it "
        f"as inventory and git may track its key. Move it: mkdir -p {new} && rmdir {new} && mv {old} {new} && "
        f"echo '*.key' >> {new}/.gitignore"
    )


def moved_in_part(variable, whys, left_out):
    """Yield what is wrong where servers get certificates of another CA, and hosts that they speak to are `left_out`.

    `whys` are why those in the run are due one. Links that stand would go on, and fail at their next connection.
    """
    if OTHER_CA in whys and left_out:
        yield (
            f"[TLS_CA_CHANGE_PARTIAL] {variable}: this run moves to another CA, "
            f"and --limit leaves out {', '.join(left_out)}, which may not "
            "trust that; run it for them too"
        )


def _has_key_usage(text):
    """Whether a CA has what RFC 5280 asks for, and VERIFY_X509_STRICT of OpenSSL with it."""
    from cryptography import x509

    try:
        x509.load_pem_x509_certificate(text.encode()).extensions.get_extension_for_class(x509.KeyUsage)
    except x509.ExtensionNotFound:
        return False
    return True


def misnamed(paths):
    """Return those that are certificates by their ending, and not by the one that is read here."""
    endings = (".crt", ".pem", ".cer", ".cert")
    return [
        path
        for path in sorted(paths)
        if path.suffix != ".crt" and path.suffix.lower() in endings and not path.with_suffix(".crt").exists()
    ]


def has_key(path):
    """Whether a file of certificates has a private key, too, as those that some servers read."""
    return "PRIVATE KEY-----" in text_of(path)


def is_whole(path):
    """Whether a file has certificates, and each of them can be read, as servers do it."""
    try:
        return _is_pem(text_of(path))
    except (OSError, ValueError):
        return False


def _is_pem(text):
    import ssl

    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(cadata=text)
    # also where it has letters that programs on hosts do not take
    except (OSError, ValueError, TypeError):
        return False
    return True


def _beside(folder):
    return sorted(pathlib.Path(folder).glob("trusted/*.crt"))


def _authorities(text):
    """Return what certificates say that may sign others; `text` has only whole ones."""
    import ssl

    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=text)
    return context.get_ca_certs()


def _first_of(text):
    """Return what the first certificate of a file says, which is the one that signs; None where it may sign none."""
    first, end, _others = text.partition("-----END CERTIFICATE-----")
    return next(iter(_authorities(first + end)), None)


def _seconds(text):
    import ssl

    return ssl.cert_time_to_seconds(text)


def _cannot_sign(own, trusted):
    """Return why nobody takes what a CA signs, '' where they do."""
    authority = _first_of(own)
    if not authority:
        return "[TLS_CA_CANNOT_SIGN] may sign no others (CA:TRUE and keyCertSign); put the certificate of a CA there"
    begins, ends = (_seconds(authority[name]) for name in ("notBefore", "notAfter"))
    if ends < time.time():
        return f"[TLS_CA_EXPIRED] ended on {_day(ends)}; put another CA there, and this one into trusted/"
    if begins > time.time():
        return f"[TLS_CA_NOT_YET_VALID] is not valid before {_day(begins)}; put one there that is"
    # who verifies goes up to one that has signed itself
    above = {each["subject"]: each for each in _authorities(trusted)}
    while authority["issuer"] != authority["subject"]:
        name = ", ".join(value for part in authority["issuer"] for _key, value in part)
        authority = above.pop(authority["issuer"], None)
        if not authority:
            return (
                f"[TLS_CA_CHAIN_INCOMPLETE] is of a CA above it, {name}, whose certificate is needed as well; "
                "write that below it"
            )
    return ""


def _day(seconds):
    return time.strftime("%Y-%m-%d", time.gmtime(seconds))


def _wrong_key(certificate, key, passphrase, variable):
    """Return what is wrong with the key of a CA; one whose passphrase is not given is missed by who signs."""
    import ssl

    try:
        # given as a text that is empty, it would be asked for at the terminal
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(certificate, key, password=lambda: passphrase)
    except ssl.SSLError as error:
        if error.reason == "KEY_VALUES_MISMATCH":
            return "[TLS_CA_KEY_MISMATCH] is not the key of ca.crt beside it; put the two there that belong together"
        if key.read_bytes().startswith(VAULT_HEADER):
            # The signing task decrypts the key and compares it with the certificate.
            return ""
        if b"ENCRYPTED" not in key.read_bytes():
            return (
                "[TLS_CA_KEY_UNREADABLE] is damaged, or no key in PEM; put that file there again, "
                f"encrypted by {variable} or not at all"
            )
        return (
            f"[TLS_CA_WRONG_PASSPHRASE] is not opened by {variable}; write its passphrase there" if passphrase else ""
        )
    except OSError:
        return ""
    return ""
