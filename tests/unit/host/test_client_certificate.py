"""Renewal and installation of client certificates."""

import os
import pwd
import ssl
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace

import certificates
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.server import steps as citus_steps
from ansible_collections.cistern.core.plugins.module_utils.host import certificate, systemd
from local_host import run_module
from messages import Message

DAY = 24 * certificates.HOUR


@pytest.fixture
def authority():
    return certificates.Authority.unknown(until=365 * DAY)


def describe_client(client_files, authority, ca="", **more):
    pair = certificate.Pair(client_files["sslcert"], client_files["sslkey"])
    return certificate.Certificate("", "", ca, authority=authority.pem(), client=pair, **more)


def install(pair, text):
    tls = certificate.Certificate(**pair, ca="", certificate_content=text)
    certificate.install_certificate_and_key(tls, pwd.getpwuid(os.geteuid()).pw_name)


def renewal_reason(client_files, authority, name="chat", **more):
    return certificate.find_client_certificate_renewal_reason(describe_client(client_files, authority, **more), name)


def test_reports_why_a_client_certificate_needs_renewal(authority, tmp_path):
    client_files = authority.certificate_for(tmp_path / "good", "chat", until=90 * DAY)
    assert renewal_reason(client_files, authority) is None
    assert renewal_reason(client_files, authority, rotate=True) == certificate.ROTATION_REQUESTED
    assert renewal_reason(client_files, authority, name="cart") == Message("TLS_CERT_WRONG_COMMON_NAME", "cart")
    assert renewal_reason(client_files, certificates.Authority.unknown()) == Message("TLS_CERT_OTHER_CA")
    assert (
        renewal_reason({**client_files, "sslcert": str(tmp_path / "none")}, authority)
        == certificate.CERTIFICATE_MISSING
    )
    soon = authority.certificate_for(tmp_path / "soon", "chat", until=29 * DAY)
    assert renewal_reason(soon, authority) == Message("TLS_CERT_EXPIRING", 29)


def test_mismatched_pair_does_not_replace_the_installed_one(authority, tmp_path):
    current, renewed = (authority.certificate_for(tmp_path / name, "chat") for name in ("has", "gets"))
    before = {path: path.read_text() for path in (tmp_path / "has").iterdir()}
    Path(f"{current['sslkey']}.new").write_text(Path(current["sslkey"]).read_text())
    with pytest.raises(RuntimeError, match="TLS_CERT_KEY_MISMATCH"):
        install({"certificate": current["sslcert"], "key": current["sslkey"]}, Path(renewed["sslcert"]).read_text())
    assert {path: path.read_text() for path in (tmp_path / "has").iterdir()} == before


def test_certificate_and_key_are_replaced_together(authority, tmp_path):
    current, renewed = (authority.certificate_for(tmp_path / name, "chat") for name in ("has", "gets"))
    pair = {"certificate": current["sslcert"], "key": current["sslkey"]}
    text = Path(renewed["sslcert"]).read_text()
    Path(f"{pair['key']}.new").write_text(Path(renewed["sslkey"]).read_text())
    install(pair, text)
    assert renewal_reason(current, authority, name="") == Message("TLS_CERT_EXPIRING")
    assert Path(pair["certificate"]).read_text() == text and not (tmp_path / "has/client.key.new").exists()


def test_citus_nodes_of_one_machine_install_their_shared_key_once(authority, tmp_path, monkeypatch):
    monkeypatch.setattr(citus_steps, "SUPERUSER", pwd.getpwuid(os.geteuid()).pw_name)
    monkeypatch.setattr(systemd, "RUNTIME_DIRECTORY", str(tmp_path))
    signed = authority.certificate_for(tmp_path / "signed", "node")
    text = Path(signed["sslcert"]).read_text()
    Path(signed["sslkey"]).rename(tmp_path / "node.key.new")
    tls = certificate.Certificate(f"{tmp_path}/node.crt", f"{tmp_path}/node.key", "", certificate_content=text)
    step = citus_steps.InstallCertificate(certificate.CERTIFICATE_MISSING)
    with ThreadPoolExecutor() as pool:
        list(pool.map(step.apply, [SimpleNamespace(spec=SimpleNamespace(tls=tls))] * 2))
    ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_cert_chain(tls.certificate, tls.key)


def test_certificate_matches_its_key_whenever_the_installation_waits_for_the_disk(authority, tmp_path, monkeypatch):
    current, renewed = (authority.certificate_for(tmp_path / name, "chat") for name in ("has", "gets"))
    pair = {"certificate": current["sslcert"], "key": current["sslkey"]}
    Path(f"{pair['key']}.new").write_text(Path(renewed["sslkey"]).read_text())
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    monkeypatch.setattr(os, "fsync", lambda _file: context.load_cert_chain(pair["certificate"], pair["key"]))
    text = Path(renewed["sslcert"]).read_text()
    install(pair, text)
    assert Path(pair["key"]).read_text() == Path(renewed["sslkey"]).read_text()


def test_client_certificate_is_reissued_by_a_new_ca_only_after_the_servers_trust_that_ca(authority, tmp_path):
    """Otherwise the servers would reject the new certificate, and the run could not connect to update them."""
    client_files = authority.certificate_for(tmp_path / "programs", "programs", until=90 * DAY)
    another, trusted = certificates.Authority.unknown(), tmp_path / "ca.crt"
    tls = describe_client(client_files, another, str(trusted))
    trusted.write_text(authority.pem())
    assert (
        certificate.find_reason_to_renew_client_certificate_now(tls),
        certificate.detect_client_certificate_from_old_ca(tls),
    ) == (None, None)
    trusted.write_text(another.pem() + authority.pem())
    assert (
        certificate.find_reason_to_renew_client_certificate_now(tls),
        certificate.detect_client_certificate_from_old_ca(tls),
    ) == (None, certificate.OTHER_CA)
    assert (
        certificate.find_reason_to_renew_client_certificate_now(
            describe_client({**client_files, "sslkey": "none"}, another, str(trusted))
        )
        == certificate.CERTIFICATE_MISSING
    )


def test_key_of_another_user_is_renewed(authority, tmp_path):
    pair = authority.certificate_for(tmp_path / "client", "chat")
    options = {"certificate": str(pair["sslcert"]), "key": str(pair["sslkey"])}
    os.chmod(pair["sslkey"], 0o600)
    for owner in (tmp_path.owner(), "root"):
        assert run_module("client_certificate", {**options, "owner": owner})["renewal_reason"] == ""
    for owner in ("daemon", "not-created-yet"):
        result = run_module("client_certificate", {**options, "owner": owner})
        assert result["renewal_reason"] == Message("TLS_KEY_WRONG_OWNER", owner)
