"""The files of a CA on the controller: what would shut everybody out is told before a host is touched."""

import subprocess
import time

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.common import certificates
from issued_certificates import authority, certificate, openssl
from messages import Message, codes_in

COMMON = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -days 9 -subj /CN=one"


def made(folder, passphrase=""):
    """Return (certificate, key) of a new CA."""
    secret = ["-passout", f"pass:{passphrase}"] if passphrase else ["-nodes"]
    command = [*COMMON.split(), *secret, "-keyout", "made.key", "-out", "made.crt"]
    subprocess.run(command, cwd=folder, check=True, capture_output=True)
    return tuple((folder / f"made.{end}").read_text() for end in ("crt", "key"))


@pytest.fixture
def folder(tmp_path):
    (tmp_path / "trusted").mkdir()
    for name, text in zip(("ca.crt", "ca.key"), made(tmp_path), strict=True):
        (tmp_path / name).write_text(text)
    return tmp_path


def test_what_is_whole_or_not_there_is_fine(folder, tmp_path):
    (folder / "trusted/new.crt").write_text(f"subject=CN = one\n{made(tmp_path)[0]}{made(tmp_path)[0]}")
    assert [*certificates.problems(folder, "citus_ca_dir")] == []
    assert [*certificates.problems(tmp_path / "none", "citus_ca_dir")] == []


@pytest.mark.parametrize("name", ["ca.crt", "trusted/new.crt"])
@pytest.mark.parametrize(
    "damage",
    [
        lambda whole: whole[: len(whole) // 2],
        lambda whole: whole + whole[:-9],
        lambda whole: "hello\n",
        lambda whole: "",
        # programs on hosts take no such letters
        lambda whole: f"# Zürich\n{whole}",
    ],
)
def test_a_damaged_one_is_named(folder, name, damage):
    (folder / name).write_text(damage((folder / "ca.crt").read_text()))
    assert [*certificates.problems(folder, "citus_ca_dir")] == [
        Message("TLS_CA_UNREADABLE", "citus_ca_dir", folder / name)
    ]


def test_one_in_another_form_than_pem_is_named(folder):
    (folder / "trusted/new.crt").write_bytes(bytes(range(256)))
    assert [*certificates.problems(folder, "citus_ca_dir")] == [
        Message("TLS_CA_UNREADABLE", "citus_ca_dir", folder / "trusted/new.crt")
    ]


@pytest.mark.parametrize("passphrase", ["", "a word that is long"])
def test_a_key_that_stayed_when_its_certificate_went_is_named(folder, passphrase):
    certificate, key = made(folder, passphrase)
    (folder / "ca.key").write_text(key)
    [error] = certificates.problems(folder, "citus_ca_dir", passphrase)
    assert error == Message("TLS_CA_KEY_MISMATCH", folder / "ca.key", "ca.crt")
    (folder / "ca.crt").write_text(certificate)
    assert [*certificates.problems(folder, "citus_ca_dir", passphrase)] == []
    # it is missed when something is to be signed
    assert [*certificates.problems(folder, "citus_ca_dir")] == []


@pytest.mark.parametrize("text", ["no key", ""])
def test_rejects_unreadable_ca_key(folder, text):
    (folder / "ca.key").write_text(text)
    [error] = certificates.problems(folder, "citus_ca_dir")
    assert error == Message("TLS_CA_KEY_UNREADABLE", folder / "ca.key", "citus_ca_passphrase")


def test_a_wrong_passphrase_is_told_before_it_is_needed(folder):
    for name, text in zip(("ca.crt", "ca.key"), made(folder, "a word that is long"), strict=True):
        (folder / name).write_text(text)
    [error] = certificates.problems(folder, "citus_ca_dir", "another word")
    assert error == Message("TLS_CA_WRONG_PASSPHRASE", folder / "ca.key", "citus_ca_passphrase")


@pytest.mark.parametrize(
    ("days", "wrong"), [(-2, "TLS_CA_NOT_YET_VALID"), (0, None), (8, None), (10, "TLS_CA_EXPIRED")]
)
def test_a_ca_whose_time_is_another_is_named(folder, monkeypatch, days, wrong):
    now = time.time() + days * 24 * 3600
    monkeypatch.setattr(time, "time", lambda: now)
    found = [*certificates.problems(folder, "citus_ca_dir")]
    assert codes_in(found) == ([wrong] if wrong else [])
    # what has ended is still trusted, while servers move to another
    (folder / "ca.crt").rename(folder / "trusted/old.crt")
    assert [*certificates.problems(folder, "citus_ca_dir")] == []


@pytest.mark.parametrize(("days", "told"), [(-82, False), (-80, True), (8, True), (10, False)])
def test_that_a_ca_ends_is_told_before(folder, monkeypatch, days, told):
    now = time.time() + days * 24 * 3600
    monkeypatch.setattr(time, "time", lambda: now)
    assert codes_in([*certificates.risks(folder, "citus_ca_dir")]).count("TLS_CA_EXPIRING") == told
    (folder / "ca.crt").write_text("damaged")
    assert [*certificates.risks(folder, "citus_ca_dir")] == []


def test_a_ca_that_new_clients_refuse_is_told(folder):
    [_ends, found] = certificates.risks(folder, "citus_ca_dir")
    assert found == Message("TLS_CA_NO_KEY_USAGE", folder / "ca.crt", "3.13")
    authority(folder, "ca")
    assert Message("TLS_CA_NO_KEY_USAGE") not in certificates.risks(folder, "citus_ca_dir")


def test_a_certificate_that_may_sign_no_others_is_no_ca(folder):
    (folder / "issued").mkdir()
    certificate(folder, "ca")
    for end in ("crt", "key"):
        (folder / f"issued/redis1.{end}").rename(folder / f"ca.{end}")
    [error] = certificates.problems(folder, "citus_ca_dir")
    assert error == Message("TLS_CA_CANNOT_SIGN", folder / "ca.crt")


def test_a_ca_below_another_needs_that(folder):
    authority(folder, "root")
    authority(folder, "below", by="root")
    (folder / "ca.crt").write_text((folder / "below.crt").read_text())
    (folder / "below.key").rename(folder / "ca.key")
    [error] = certificates.problems(folder, "citus_ca_dir")
    assert error.replace(str(folder), "") == Message("TLS_CA_CHAIN_INCOMPLETE", "ca.crt", "root")
    # as servers have it, too
    (folder / "issued").mkdir()
    certificate(folder, "ca")
    with pytest.raises(subprocess.CalledProcessError):
        openssl(folder, "verify", "-CAfile", "ca.crt", "issued/redis1.crt")
    with open(folder / "ca.crt", "a") as file:
        file.write((folder / "root.crt").read_text())
    openssl(folder, "verify", "-CAfile", "ca.crt", "issued/redis1.crt")
    assert [*certificates.problems(folder, "citus_ca_dir")] == []


@pytest.mark.parametrize("name", ["ca.crt", "trusted/new.crt"])
def test_no_key_goes_to_the_hosts_with_a_certificate(folder, name):
    (folder / name).write_text((folder / "ca.crt").read_text() + (folder / "ca.key").read_text())
    [error] = certificates.problems(folder, "citus_ca_dir")
    assert error == Message("TLS_CERT_CONTAINS_KEY", folder / name)


def test_a_file_is_no_folder(folder):
    [error] = certificates.problems(folder / "ca.crt", "citus_ca_dir")
    assert error == Message("TLS_CA_DIR_IS_FILE", folder / "ca.crt")


def test_a_certificate_that_nobody_reads_is_named(folder):
    whole = (folder / "ca.crt").read_text()
    for name in ("trusted/new.pem", "trusted/.hidden", "trusted/README.md", "trusted/both.crt", "trusted/both.pem"):
        (folder / name).write_text(whole)
    [error] = certificates.problems(folder, "citus_ca_dir")
    assert error == Message("TLS_FILE_MISNAMED", "trusted/new.pem", "new.crt")
    (folder / "trusted/new.pem").unlink()
    (folder / "ca.crt").rename(folder / "ca.pem")
    [error] = certificates.problems(folder, "citus_ca_dir")
    assert error == Message("TLS_FILE_MISNAMED", "ca.pem", "ca.crt")
