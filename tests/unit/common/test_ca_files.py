"""Validation of the CA files on the controller, before any host is changed."""

import subprocess
import time

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.common import certificates
from issued_certificates import create_authority, issue_certificate, run_openssl
from messages import Message, extract_codes

OPENSSL_REQ = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -days 9 -subj /CN=one"


def create_ca(directory, passphrase=""):
    """Return (certificate, key) of a new CA."""
    secret = ["-passout", f"pass:{passphrase}"] if passphrase else ["-nodes"]
    command = [*OPENSSL_REQ.split(), *secret, "-keyout", "made.key", "-out", "made.crt"]
    subprocess.run(command, cwd=directory, check=True, capture_output=True)
    return tuple((directory / f"made.{suffix}").read_text() for suffix in ("crt", "key"))


@pytest.fixture
def directory(tmp_path):
    (tmp_path / "trusted").mkdir()
    for name, text in zip(("ca.crt", "ca.key"), create_ca(tmp_path), strict=True):
        (tmp_path / name).write_text(text)
    return tmp_path


def test_accepts_valid_or_absent_ca_directory(directory, tmp_path):
    (directory / "trusted/new.crt").write_text(f"subject=CN = one\n{create_ca(tmp_path)[0]}{create_ca(tmp_path)[0]}")
    assert [*certificates.find_ca_errors(directory, "citus_ca_dir")] == []
    assert [*certificates.find_ca_errors(tmp_path / "none", "citus_ca_dir")] == []


@pytest.mark.parametrize("name", ["ca.crt", "trusted/new.crt"])
@pytest.mark.parametrize(
    "damage",
    [
        lambda pem: pem[: len(pem) // 2],
        lambda pem: pem + pem[:-9],
        lambda pem: "hello\n",
        lambda pem: "",
        # The jobs on hosts accept only ASCII in a CA file.
        lambda pem: f"# Zürich\n{pem}",
    ],
)
def test_rejects_damaged_ca_certificate(directory, name, damage):
    (directory / name).write_text(damage((directory / "ca.crt").read_text()))
    assert [*certificates.find_ca_errors(directory, "citus_ca_dir")] == [
        Message("TLS_CA_UNREADABLE", "citus_ca_dir", directory / name)
    ]


def test_rejects_ca_certificate_that_is_not_in_pem_format(directory):
    (directory / "trusted/new.crt").write_bytes(bytes(range(256)))
    assert [*certificates.find_ca_errors(directory, "citus_ca_dir")] == [
        Message("TLS_CA_UNREADABLE", "citus_ca_dir", directory / "trusted/new.crt")
    ]


@pytest.mark.parametrize("passphrase", ["", "a word that is long"])
def test_rejects_ca_key_that_does_not_match_its_certificate(directory, passphrase):
    certificate, key = create_ca(directory, passphrase)
    (directory / "ca.key").write_text(key)
    [error] = certificates.find_ca_errors(directory, "citus_ca_dir", passphrase)
    assert error == Message("TLS_CA_KEY_MISMATCH", directory / "ca.key", "ca.crt")
    (directory / "ca.crt").write_text(certificate)
    assert [*certificates.find_ca_errors(directory, "citus_ca_dir", passphrase)] == []
    # A missing passphrase is reported only when a certificate must be signed.
    assert [*certificates.find_ca_errors(directory, "citus_ca_dir")] == []


@pytest.mark.parametrize("text", ["no key", ""])
def test_rejects_unreadable_ca_key(directory, text):
    (directory / "ca.key").write_text(text)
    [error] = certificates.find_ca_errors(directory, "citus_ca_dir")
    assert error == Message("TLS_CA_KEY_UNREADABLE", directory / "ca.key", "citus_ca_passphrase")


def test_rejects_wrong_ca_passphrase_before_signing(directory):
    for name, text in zip(("ca.crt", "ca.key"), create_ca(directory, "a word that is long"), strict=True):
        (directory / name).write_text(text)
    [error] = certificates.find_ca_errors(directory, "citus_ca_dir", "another word")
    assert error == Message("TLS_CA_WRONG_PASSPHRASE", directory / "ca.key", "citus_ca_passphrase")


@pytest.mark.parametrize(("days", "code"), [(-2, "TLS_CA_NOT_YET_VALID"), (0, None), (8, None), (10, "TLS_CA_EXPIRED")])
def test_rejects_ca_outside_its_validity_period(directory, monkeypatch, days, code):
    now = time.time() + days * 24 * 3600
    monkeypatch.setattr(time, "time", lambda: now)
    found = [*certificates.find_ca_errors(directory, "citus_ca_dir")]
    assert extract_codes(found) == ([code] if code else [])
    # An expired CA can stay in trusted/ while servers move to a new one.
    (directory / "ca.crt").rename(directory / "trusted/old.crt")
    assert [*certificates.find_ca_errors(directory, "citus_ca_dir")] == []


@pytest.mark.parametrize(("days", "is_warned"), [(-82, False), (-80, True), (8, True), (10, False)])
def test_warns_90_days_before_the_ca_expires(directory, monkeypatch, days, is_warned):
    now = time.time() + days * 24 * 3600
    monkeypatch.setattr(time, "time", lambda: now)
    assert (
        extract_codes([*certificates.find_ca_warnings(directory, "citus_ca_dir")]).count("TLS_CA_EXPIRING") == is_warned
    )
    (directory / "ca.crt").write_text("damaged")
    assert [*certificates.find_ca_warnings(directory, "citus_ca_dir")] == []


def test_warns_about_ca_without_key_usage(directory):
    [_expiring, found] = certificates.find_ca_warnings(directory, "citus_ca_dir")
    assert found == Message("TLS_CA_NO_KEY_USAGE", directory / "ca.crt", "3.13")
    create_authority(directory, "ca")
    assert Message("TLS_CA_NO_KEY_USAGE") not in certificates.find_ca_warnings(directory, "citus_ca_dir")


def test_rejects_leaf_certificate_as_ca(directory):
    (directory / "issued").mkdir()
    issue_certificate(directory, "ca")
    for suffix in ("crt", "key"):
        (directory / f"issued/redis1.{suffix}").rename(directory / f"ca.{suffix}")
    [error] = certificates.find_ca_errors(directory, "citus_ca_dir")
    assert error == Message("TLS_CA_CANNOT_SIGN", directory / "ca.crt")


def test_intermediate_ca_requires_its_chain(directory):
    create_authority(directory, "root")
    create_authority(directory, "below", by="root")
    (directory / "ca.crt").write_text((directory / "below.crt").read_text())
    (directory / "below.key").rename(directory / "ca.key")
    [error] = certificates.find_ca_errors(directory, "citus_ca_dir")
    assert str(error).replace(str(directory), "") == Message("TLS_CA_CHAIN_INCOMPLETE", "ca.crt", "root")
    # OpenSSL, which the servers use, requires the chain too.
    (directory / "issued").mkdir()
    issue_certificate(directory, "ca")
    with pytest.raises(subprocess.CalledProcessError):
        run_openssl(directory, "verify", "-CAfile", "ca.crt", "issued/redis1.crt")
    with open(directory / "ca.crt", "a") as file:
        file.write((directory / "root.crt").read_text())
    run_openssl(directory, "verify", "-CAfile", "ca.crt", "issued/redis1.crt")
    assert [*certificates.find_ca_errors(directory, "citus_ca_dir")] == []


@pytest.mark.parametrize("name", ["ca.crt", "trusted/new.crt"])
def test_rejects_ca_certificate_file_that_contains_a_private_key(directory, name):
    (directory / name).write_text((directory / "ca.crt").read_text() + (directory / "ca.key").read_text())
    [error] = certificates.find_ca_errors(directory, "citus_ca_dir")
    assert error == Message("TLS_CERT_CONTAINS_KEY", directory / name)


def test_rejects_ca_directory_that_is_a_file(directory):
    [error] = certificates.find_ca_errors(directory / "ca.crt", "citus_ca_dir")
    assert error == Message("TLS_CA_DIR_IS_FILE", directory / "ca.crt")


def test_rejects_ca_certificate_with_the_wrong_file_extension(directory):
    pem = (directory / "ca.crt").read_text()
    for name in ("trusted/new.pem", "trusted/.hidden", "trusted/README.md", "trusted/both.crt", "trusted/both.pem"):
        (directory / name).write_text(pem)
    [error] = certificates.find_ca_errors(directory, "citus_ca_dir")
    assert error == Message("TLS_FILE_MISNAMED", "trusted/new.pem", "new.crt")
    (directory / "trusted/new.pem").unlink()
    (directory / "ca.crt").rename(directory / "ca.pem")
    [error] = certificates.find_ca_errors(directory, "citus_ca_dir")
    assert error == Message("TLS_FILE_MISNAMED", "ca.pem", "ca.crt")
