"""What an application shows to servers: a new one is due as soon as another CA signs, whomever it trusts."""

import os
import pwd
from pathlib import Path

import certificates
import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import certificate
from messages import Message

DAY = 24 * certificates.HOUR


@pytest.fixture
def authority():
    return certificates.Authority.unknown()


def due(shown, authority, name="chat", **more):
    pair = {"certificate": shown["sslcert"], "key": shown["sslkey"]}
    return certificate.client_due({"client": pair, "authority": authority.pem(), "days_left": 30, **more}, name)


def test_why_another_one_is_due(authority, tmp_path):
    shown = authority.certificate_for(tmp_path / "good", "chat", until=90 * DAY)
    assert due(shown, authority) == ""
    assert due(shown, authority, rotate=True) == certificate.ROTATED
    assert due(shown, authority, name="cart") == Message("TLS_CERT_WRONG_COMMON_NAME", "cart")
    assert due(shown, certificates.Authority.unknown()) == Message("TLS_CERT_OTHER_CA")
    assert due({**shown, "sslcert": str(tmp_path / "none")}, authority) == certificate.NONE
    soon = authority.certificate_for(tmp_path / "soon", "chat", until=29 * DAY)
    assert due(soon, authority) == Message("TLS_CERT_EXPIRING", 30)


def test_a_certificate_and_its_key_are_replaced_together(authority, tmp_path):
    has, gets = (authority.certificate_for(tmp_path / name, "chat") for name in ("has", "gets"))
    pair = {"certificate": has["sslcert"], "key": has["sslkey"]}
    text = Path(gets["sslcert"]).read_text()
    Path(f"{pair['key']}.new").write_text(Path(gets["sslkey"]).read_text())
    certificate.install({**pair, "certificate_content": text}, pwd.getpwuid(os.geteuid()).pw_name)
    assert due(has, authority, name="") == Message("TLS_CERT_EXPIRING", 30)
    assert Path(pair["certificate"]).read_text() == text and not (tmp_path / "has/client.key.new").exists()


def test_one_of_another_ca_comes_when_the_servers_trust_that(authority, tmp_path):
    """They would refuse who shows it before, the run too that is to change them."""
    shown = authority.certificate_for(tmp_path / "programs", "programs", until=90 * DAY)
    another, trusted = certificates.Authority.unknown(), tmp_path / "ca.crt"
    pair = {"certificate": shown["sslcert"], "key": shown["sslkey"]}
    tls = {"client": pair, "authority": another.pem(), "days_left": 30, "ca": str(trusted)}
    trusted.write_text(authority.pem())
    assert (certificate.client_needed(tls), certificate.client_moves(tls)) == ("", "")
    trusted.write_text(another.pem() + authority.pem())
    assert (certificate.client_needed(tls), certificate.client_moves(tls)) == ("", certificate.OTHER_CA)
    assert certificate.client_needed({**tls, "client": {**pair, "key": "none"}}) == certificate.NONE
