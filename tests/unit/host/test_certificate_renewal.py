"""The reasons for renewing a node's certificate, checked with the real openssl."""

import datetime
import ipaddress

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import certificate as host_certificate
from ansible_collections.cistern.core.plugins.module_utils.host.certificate import CertificateState
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID
from messages import Message

NOW = datetime.datetime.now(datetime.timezone.utc)
NAMES = ["10.0.0.1", "2001:db8::1", "db.example.org"]


def pem(signed_certificate):
    return signed_certificate.public_bytes(serialization.Encoding.PEM).decode()


def certificate(name, public_key, issuer, days, extensions=(), age=400):
    issuer_name, issuer_key = issuer
    builder = x509.CertificateBuilder().subject_name(x509_name(name)).issuer_name(issuer_name)
    builder = builder.public_key(public_key).serial_number(x509.random_serial_number())
    builder = builder.not_valid_before(NOW - datetime.timedelta(days=age))
    builder = builder.not_valid_after(NOW + datetime.timedelta(days=days))
    for extension in extensions:
        builder = builder.add_extension(extension, critical=False)
    return builder.sign(issuer_key, hashes.SHA256())


def x509_name(text):
    return x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, text)])


def authority(name="CA of the Citus nodes", days=3650):
    """Return ((name, key), certificate in PEM) of a new CA."""
    key = ec.generate_private_key(ec.SECP256R1())
    issuer = (x509_name(name), key)
    constraints = [x509.BasicConstraints(ca=True, path_length=0)]
    return issuer, pem(certificate(name, key.public_key(), issuer, days, constraints))


CA, OTHER_CA = authority(), authority("another")


def alternative(name):
    try:
        return x509.IPAddress(ipaddress.ip_address(name))
    except ValueError:
        return x509.DNSName(name)


def write_key(path, key):
    encoding = (serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    path.write_bytes(key.private_bytes(*encoding))


@pytest.fixture
def node(tmp_path):
    """Return a function that writes a node's certificate, valid by default, and returns the module's TLS options."""

    def create(issuer=CA, names=NAMES, days=397, age=1):
        key = ec.generate_private_key(ec.SECP256R1())
        extensions = [x509.SubjectAlternativeName([alternative(name) for name in names])] if names else []
        signed = certificate("citus-node", key.public_key(), issuer[0], days, extensions, age)
        (tmp_path / "node.crt").write_text(pem(signed), encoding="utf-8")
        write_key(tmp_path / "node.key", key)
        (tmp_path / "ca.crt").write_text(CA[1], encoding="utf-8")
        paths = {"ca": "ca.crt", "certificate": "node.crt", "key": "node.key"}
        return {
            **{name: str(tmp_path / path) for name, path in paths.items()},
            "ca_content": CA[1],
            "authority": CA[1],
            "names": NAMES,
        }

    return create


def observe(tls):
    return host_certificate.observe_certificate(host_certificate.Certificate(**tls))


def renewal_reason(tls):
    return observe(tls).renewal


def test_valid_certificate_needs_no_renewal(node):
    assert observe(node()) == CertificateState(is_bundle_current=True)


@pytest.mark.parametrize("missing", ["certificate", "key"])
def test_renews_missing_certificate_or_key(node, tmp_path, missing):
    tls = node()
    tls[missing] = str(tmp_path / "none")
    assert renewal_reason(tls) == Message("TLS_CERT_MISSING")


@pytest.mark.parametrize(
    ("age", "days", "ca_days", "code"),
    [
        (264, 134, 3650, None),
        (266, 132, 3650, "TLS_CERT_EXPIRING"),
        (2500, 1150, 3650, "TLS_CERT_EXPIRING"),
        # The doctor reports the last 30 days.
        (9, 31, 3650, None),
        (11, 29, 3650, "TLS_CERT_EXPIRING"),
        (400, -1, 3650, "TLS_CERT_EXPIRED"),
        # A new certificate would end no later.
        (3640, 10, 10, None),
        (377, 20, 10, None),
        (387, 10, 20, "TLS_CERT_EXPIRING"),
    ],
)
def test_renews_in_the_last_third_unless_the_ca_ends_first(node, age, days, ca_days, code):
    ca = authority(days=ca_days)
    tls = {**node(ca, days=days, age=age), "authority": ca[1] + OTHER_CA[1], "ca_content": ca[1]}
    assert renewal_reason(tls) == (code and Message(code))


def test_finishes_an_interrupted_replacement_of_its_own_certificates(node, tmp_path):
    tls = node()
    (tmp_path / "node.key.new").touch()
    assert renewal_reason(tls) == host_certificate.INTERRUPTED
    assert renewal_reason({**tls, "issued": True, "certificate_content": (tmp_path / "node.crt").read_text()}) is None


def test_certificate_from_another_ca_is_untrusted_unless_that_ca_is_in_the_ca_bundle(node):
    """A client that trusts only the new CA could no longer connect to the server to change it."""
    assert renewal_reason(node(issuer=OTHER_CA)) == host_certificate.UNTRUSTED
    assert renewal_reason(node(issuer=OTHER_CA, days=-1, age=2)) == host_certificate.UNTRUSTED
    issued = {**node(issuer=OTHER_CA), "issued": True, "certificate_content": "another"}
    assert renewal_reason(issued) == host_certificate.UNTRUSTED
    assert renewal_reason({**issued, "ca_content": CA[1] + OTHER_CA[1]}) == host_certificate.OTHER_CA
    assert renewal_reason({**node(), "issued": True, "certificate_content": "another"}) == Message("TLS_CERT_REISSUED")


def test_renews_a_certificate_signed_by_the_previous_ca_during_a_ca_rotation(node, tmp_path):
    tls = node(issuer=OTHER_CA)
    tls["ca_content"] = CA[1] + OTHER_CA[1]
    (tmp_path / "ca.crt").write_text(tls["ca_content"], encoding="utf-8")
    assert observe(tls) == CertificateState(True, Message("TLS_CERT_OTHER_CA"))


def test_ca_with_the_same_name_but_another_key_is_untrusted(node):
    assert renewal_reason(node(issuer=authority())) == host_certificate.UNTRUSTED


def test_reports_existing_certificate_whose_ca_is_lost(node):
    assert renewal_reason({**node(), "authority": ""}) == host_certificate.CA_MISSING


def test_certificate_signed_by_an_intermediate_ca_needs_no_renewal(node):
    """The controller does not have the root that signed the operator's CA."""
    key, root = ec.generate_private_key(ec.SECP256R1()), authority("root")
    constraints = [x509.BasicConstraints(ca=True, path_length=0)]
    intermediate = pem(certificate("between", key.public_key(), root[0], 3650, constraints))
    assert (
        renewal_reason({**node(issuer=((x509_name("between"), key), intermediate)), "authority": intermediate}) is None
    )


@pytest.mark.parametrize("name", NAMES)
def test_renews_certificate_that_lacks_a_required_name(node, name):
    tls = node(names=[each for each in NAMES if each != name])
    assert renewal_reason(tls) == Message("TLS_CERT_NAME_MISMATCH", name)


@pytest.mark.parametrize("name", ["10.0.0.11", "2001:db8::11", "b.example.org", "citus-node"])
def test_required_certificate_name_must_fully_match_a_subject_alternative_name(node, name):
    assert renewal_reason({**node(), "names": [name]}) == Message("TLS_CERT_NAME_MISMATCH", name)


@pytest.mark.parametrize("name", ["DB.example.org", "2001:db8:0::1"])
def test_certificate_names_ignore_case_and_ipv6_notation(node, name):
    assert renewal_reason({**node(), "names": [name, *NAMES]}) is None


def test_renews_certificate_that_has_a_deleted_name(node):
    assert renewal_reason(node(names=[*NAMES, "old.example.org"])) == Message("TLS_CERT_NAME_MISMATCH")


@pytest.mark.parametrize("text", ["", "garbage"])
def test_renews_unparsable_certificate(node, tmp_path, text):
    tls = node()
    (tmp_path / "node.crt").write_text(text, encoding="utf-8")
    assert renewal_reason(tls)


def test_renews_certificate_that_does_not_match_its_key(node, tmp_path):
    tls = node()
    write_key(tmp_path / "node.key", ec.generate_private_key(ec.SECP256R1()))
    assert renewal_reason(tls)


@pytest.mark.parametrize("on_disk", [None, "", OTHER_CA[1], CA[1] + OTHER_CA[1]])
def test_detects_outdated_trusted_ca_file(node, tmp_path, on_disk):
    tls = node()
    (tmp_path / "ca.crt").unlink()
    if on_disk is not None:
        (tmp_path / "ca.crt").write_text(on_disk, encoding="utf-8")
    assert observe(tls) == CertificateState(is_bundle_current=False)
