"""Validation of the CA files on the controller, before any host is changed."""

import subprocess
import time

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.common import certificates
from issued_certificates import authority, certificate, openssl
from messages import Message, codes_in

OPENSSL_REQ = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -days 9 -subj /CN=one"


def create_ca(folder, passphrase=""):
    """Return (certificate, key) of a new CA."""
    secret = ["-passout", f"pass:{passphrase}"] if passphrase else ["-nodes"]
    command = [*OPENSSL_REQ.split(), *secret, "-keyout", "made.key", "-out", "made.crt"]
    subprocess.run(command, cwd=folder, check=True, capture_output=True)
    return tuple((folder / f"made.{suffix}").read_text() for suffix in ("crt", "key"))


@pytest.fixture
def folder(tmp_path):
    (tmp_path / "trusted").mkdir()
    for name, text in zip(("ca.crt", "ca.key"), create_ca(tmp_path), strict=True):
        (tmp_path / name).write_text(text)
    return tmp_path


def test_accepts_valid_or_absent_ca_directory(folder, tmp_path):
    (folder / "trusted/new.crt").write_text(f"subject=CN = one\n{create_ca(tmp_path)[0]}{create_ca(tmp_path)[0]}")
    assert [*certificates.problems(folder, "citus_ca_dir")] == []
    assert [*certificates.problems(tmp_path / "none", "citus_ca_dir")] == []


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
def test_rejects_damaged_ca_certificate(folder, name, damage):
    (folder / name).write_text(damage((folder / "ca.crt").read_text()))
    assert [*certificates.problems(folder, "citus_ca_dir")] == [
        Message("TLS_CA_UNREADABLE", "citus_ca_dir", folder / name)
    ]


def test_rejects_ca_certificate_that_is_not_pem(folder):
    (folder / "trusted/new.crt").write_bytes(bytes(range(256)))
    assert [*certificates.problems(folder, "citus_ca_dir")] == [
        Message("TLS_CA_UNREADABLE", "citus_ca_dir", folder / "trusted/new.crt")
    ]


@pytest.mark.parametrize("passphrase", ["", "a word that is long"])
def test_rejects_ca_key_that_does_not_match_its_certificate(folder, passphrase):
    certificate, key = create_ca(folder, passphrase)
    (folder / "ca.key").write_text(key)
    [error] = certificates.problems(folder, "citus_ca_dir", passphrase)
    assert error == Message("TLS_CA_KEY_MISMATCH", folder / "ca.key", "ca.crt")
    (folder / "ca.crt").write_text(certificate)
    assert [*certificates.problems(folder, "citus_ca_dir", passphrase)] == []
    # A missing passphrase is reported only when a certificate must be signed.
    assert [*certificates.problems(folder, "citus_ca_dir")] == []


@pytest.mark.parametrize("text", ["no key", ""])
def test_rejects_unreadable_ca_key(folder, text):
    (folder / "ca.key").write_text(text)
    [error] = certificates.problems(folder, "citus_ca_dir")
    assert error == Message("TLS_CA_KEY_UNREADABLE", folder / "ca.key", "citus_ca_passphrase")


def test_rejects_wrong_ca_passphrase_before_signing(folder):
    for name, text in zip(("ca.crt", "ca.key"), create_ca(folder, "a word that is long"), strict=True):
        (folder / name).write_text(text)
    [error] = certificates.problems(folder, "citus_ca_dir", "another word")
    assert error == Message("TLS_CA_WRONG_PASSPHRASE", folder / "ca.key", "citus_ca_passphrase")


@pytest.mark.parametrize(("days", "code"), [(-2, "TLS_CA_NOT_YET_VALID"), (0, None), (8, None), (10, "TLS_CA_EXPIRED")])
def test_rejects_ca_outside_its_validity_period(folder, monkeypatch, days, code):
    now = time.time() + days * 24 * 3600
    monkeypatch.setattr(time, "time", lambda: now)
    found = [*certificates.problems(folder, "citus_ca_dir")]
    assert codes_in(found) == ([code] if code else [])
    # An expired CA can stay in trusted/ while servers move to a new one.
    (folder / "ca.crt").rename(folder / "trusted/old.crt")
    assert [*certificates.problems(folder, "citus_ca_dir")] == []


@pytest.mark.parametrize(("days", "is_warned"), [(-82, False), (-80, True), (8, True), (10, False)])
def test_warns_90_days_before_the_ca_expires(folder, monkeypatch, days, is_warned):
    now = time.time() + days * 24 * 3600
    monkeypatch.setattr(time, "time", lambda: now)
    assert codes_in([*certificates.risks(folder, "citus_ca_dir")]).count("TLS_CA_EXPIRING") == is_warned
    (folder / "ca.crt").write_text("damaged")
    assert [*certificates.risks(folder, "citus_ca_dir")] == []


def test_warns_about_ca_without_key_usage(folder):
    [_expiring, found] = certificates.risks(folder, "citus_ca_dir")
    assert found == Message("TLS_CA_NO_KEY_USAGE", folder / "ca.crt", "3.13")
    authority(folder, "ca")
    assert Message("TLS_CA_NO_KEY_USAGE") not in certificates.risks(folder, "citus_ca_dir")


def test_rejects_leaf_certificate_as_ca(folder):
    (folder / "issued").mkdir()
    certificate(folder, "ca")
    for suffix in ("crt", "key"):
        (folder / f"issued/redis1.{suffix}").rename(folder / f"ca.{suffix}")
    [error] = certificates.problems(folder, "citus_ca_dir")
    assert error == Message("TLS_CA_CANNOT_SIGN", folder / "ca.crt")


def test_intermediate_ca_requires_its_chain(folder):
    authority(folder, "root")
    authority(folder, "below", by="root")
    (folder / "ca.crt").write_text((folder / "below.crt").read_text())
    (folder / "below.key").rename(folder / "ca.key")
    [error] = certificates.problems(folder, "citus_ca_dir")
    assert error.replace(str(folder), "") == Message("TLS_CA_CHAIN_INCOMPLETE", "ca.crt", "root")
    # OpenSSL, which the servers use, requires the chain too.
    (folder / "issued").mkdir()
    certificate(folder, "ca")
    with pytest.raises(subprocess.CalledProcessError):
        openssl(folder, "verify", "-CAfile", "ca.crt", "issued/redis1.crt")
    with open(folder / "ca.crt", "a") as file:
        file.write((folder / "root.crt").read_text())
    openssl(folder, "verify", "-CAfile", "ca.crt", "issued/redis1.crt")
    assert [*certificates.problems(folder, "citus_ca_dir")] == []


@pytest.mark.parametrize("name", ["ca.crt", "trusted/new.crt"])
def test_rejects_ca_certificate_file_that_contains_a_private_key(folder, name):
    (folder / name).write_text((folder / "ca.crt").read_text() + (folder / "ca.key").read_text())
    [error] = certificates.problems(folder, "citus_ca_dir")
    assert error == Message("TLS_CERT_CONTAINS_KEY", folder / name)


def test_rejects_ca_directory_that_is_a_file(folder):
    [error] = certificates.problems(folder / "ca.crt", "citus_ca_dir")
    assert error == Message("TLS_CA_DIR_IS_FILE", folder / "ca.crt")


def test_rejects_ca_certificate_with_the_wrong_file_extension(folder):
    pem = (folder / "ca.crt").read_text()
    for name in ("trusted/new.pem", "trusted/.hidden", "trusted/README.md", "trusted/both.crt", "trusted/both.pem"):
        (folder / name).write_text(pem)
    [error] = certificates.problems(folder, "citus_ca_dir")
    assert error == Message("TLS_FILE_MISNAMED", "trusted/new.pem", "new.crt")
    (folder / "trusted/new.pem").unlink()
    (folder / "ca.crt").rename(folder / "ca.pem")
    [error] = certificates.problems(folder, "citus_ca_dir")
    assert error == Message("TLS_FILE_MISNAMED", "ca.pem", "ca.crt")
