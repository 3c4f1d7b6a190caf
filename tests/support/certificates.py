"""Create CAs and short-lived certificates for tests."""

import datetime
import ipaddress
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

HOUR = datetime.timedelta(hours=1)
NODE = "citus-node"
# From Python 3.13 on, clients such as Patroni require this of a CA, and key identifiers.
CA_USAGE = x509.KeyUsage(
    digital_signature=False,
    content_commitment=False,
    key_encipherment=False,
    data_encipherment=False,
    key_agreement=False,
    key_cert_sign=True,
    crl_sign=True,
    encipher_only=False,
    decipher_only=False,
)


class Authority:
    """A certificate authority, either loaded from a directory or newly generated."""

    def __init__(self, key, certificate, parent=None):
        self.key, self.certificate, self.parent = key, certificate, parent

    @classmethod
    def from_directory(cls, directory, passphrase):
        """Load ca.key and ca.crt from a directory. Return None if either file is missing."""
        key, certificate = Path(directory, "ca.key"), Path(directory, "ca.crt")
        if not key.is_file() or not certificate.is_file():
            return None
        secret = passphrase.encode() if passphrase else None
        return cls(
            serialization.load_pem_private_key(key.read_bytes(), secret),
            x509.load_pem_x509_certificate(certificate.read_bytes()),
        )

    @classmethod
    def unknown(cls, called="CA of the Citus nodes", until=HOUR, has_key_usage=True):
        """Return a new CA that no host trusts. By default it has the same name as the Citus role's CA."""
        key, name = ec.generate_private_key(ec.SECP256R1()), _make_name(called)
        builder = _make_builder(name, name, key.public_key(), -HOUR, until, True)
        return cls(key, _sign(builder.add_extension(CA_USAGE, critical=True) if has_key_usage else builder, key))

    def create_intermediate(self, called):
        key = ec.generate_private_key(ec.SECP256R1())
        builder = _make_builder(_make_name(called), self.certificate.subject, key.public_key(), -HOUR, HOUR, True)
        return Authority(key, _sign(builder.add_extension(CA_USAGE, critical=True), self.key), self)

    def chain(self):
        """Return this CA's certificate and those of its issuers, as in ca.crt."""
        return self.pem() + (self.parent.chain() if self.parent else "")

    def pem(self):
        return self.certificate.public_bytes(serialization.Encoding.PEM).decode("ascii")

    def certificate_for(self, directory, name=NODE, since=-HOUR, until=HOUR, address=None):
        """Issue a certificate into a new directory and return the libpq options {sslcert, sslkey}.

        `since` and `until` are timedeltas from now. Server certificates need `address` as a subject alternative name.
        """
        key = ec.generate_private_key(ec.SECP256R1())
        builder = _make_builder(_make_name(name), self.certificate.subject, key.public_key(), since, until, False)
        if address:
            names = [x509.IPAddress(ipaddress.ip_address(address))]
            builder = builder.add_extension(x509.SubjectAlternativeName(names), critical=False)
        Path(directory).mkdir()
        crt, pem = Path(directory, "client.crt"), Path(directory, "client.key")
        crt.write_bytes(_sign(builder, self.key).public_bytes(serialization.Encoding.PEM))
        pem.touch(mode=0o600)
        pem.write_bytes(
            key.private_bytes(
                serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
            )
        )
        return {"sslcert": str(crt), "sslkey": str(pem)}


def _make_name(text):
    return x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, text)])


def _sign(builder: x509.CertificateBuilder, key: ec.EllipticCurvePrivateKey) -> x509.Certificate:
    identifier = x509.AuthorityKeyIdentifier.from_issuer_public_key(key.public_key())
    return builder.add_extension(identifier, critical=False).sign(key, hashes.SHA256())


def _make_builder(subject, issuer, key, since, until, is_ca):
    now = datetime.datetime.now(datetime.timezone.utc)
    return (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(issuer)
        .public_key(key)
        .serial_number(x509.random_serial_number())
        .not_valid_before(now + since)
        .not_valid_after(now + until)
        .add_extension(x509.BasicConstraints(ca=is_ca, path_length=None), critical=True)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key), critical=False)
    )
