"""Externally issued certificates for Redis."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.certificate import OTHER_CA, ROTATED
from ansible_collections.cistern.core.plugins.plugin_utils.common import issued
from ansible_collections.cistern.core.plugins.plugin_utils.redis import certificates, inventory, schema
from ansible_collections.cistern.core.plugins.plugin_utils.redis.instance import Instance
from issued_certificates import authority, certificate
from messages import Message


@pytest.fixture
def folder(tmp_path):
    (tmp_path / "issued").mkdir()
    authority(tmp_path, "ca")
    return tmp_path


@pytest.fixture
def certificate_errors(folder):
    def validate(address="192.0.2.1", **more):
        values = {"redis_tls": "required", "redis_address": address, **more}
        instance = Instance("redis1", (address, 22), values, {}, {}, {}, authority=str(folder))
        return [text.replace(str(folder), "") for text in certificates.problems(instance)]

    return validate


def test_host_without_an_external_certificate_uses_the_generated_one(folder, certificate_errors):
    assert certificate_errors() == []
    found = certificates.of_server({"dir": str(folder), "host": "redis1"}, "cache", "redis", [], signed="by us")
    assert (found["issued"], found["certificate_content"]) == (False, "by us")


def test_external_certificate_is_used_only_for_its_host(folder, certificate_errors):
    certificate(folder, "ca")
    assert certificate_errors() == []
    text = (folder / "issued/redis1.crt").read_text()
    for host, expected in {"redis1": (True, text), "redis2": (False, "")}.items():
        found = certificates.of_server({"dir": str(folder), "host": host}, "cache", "redis", [])
        assert (found["issued"], found["certificate_content"]) == expected


def warnings(folder, **values):
    instance = Instance("redis1", ("192.0.2.1", 22), values, {}, {}, {}, authority=str(folder))
    return [text for refuse, text, _names in certificates.risks([instance]) if not refuse]


def test_warns_about_unused_certificate_only_while_a_host_has_none(folder):
    assert Message("TLS_CERT_UNUSED") not in warnings(folder, redis_tls="both")
    certificate(folder, "ca", host="redis1.example.org")
    assert Message("TLS_CERT_UNUSED", "redis1.example.org.crt") in warnings(folder, redis_tls="both")
    # The unused certificate may belong to another inventory.
    certificate(folder, "ca")
    assert Message("TLS_CERT_UNUSED") not in warnings(folder, redis_tls="both")


@pytest.mark.parametrize(
    "tls, clients, warned", [("off", "both", True), ("off", "password", False), ("required", "both", False)]
)
def test_warns_about_client_certificates_without_tls(folder, tls, clients, warned):
    assert (Message("TLS_CLIENT_AUTH_INACTIVE") in warnings(folder, redis_tls=tls, redis_tls_clients=clients)) == warned


@pytest.mark.parametrize(
    "reason, left_out, refused",
    [(OTHER_CA, "b", True), (OTHER_CA, "s", True), (OTHER_CA, "elsewhere", False), (ROTATED, "b", False)],
)
def test_refuses_ca_change_on_part_of_a_deployment(reason, left_out, refused):
    declared = {"cache": {"tls": "required", "nodes": [{"host": "a"}, {"host": "b"}], "sentinels": [{"host": "s"}]}}
    found = certificates.moved_in_part(declared, {"a": {"instance": {"certificate": reason}}}, {left_out})
    assert [*found] == [Message("TLS_CA_CHANGE_PARTIAL", "--limit", left_out)] * refused


def test_intermediate_ca_must_be_appended_to_the_certificate(folder, certificate_errors):
    authority(folder, "between", by="ca")
    certificate(folder, "between")
    assert certificate_errors() == [Message("TLS_CERT_UNTRUSTED", "/ca.crt")]
    with open(folder / "issued/redis1.crt", "a") as file:
        file.write((folder / "between.crt").read_text())
    assert certificate_errors() == []


@pytest.mark.parametrize(
    "names, address, is_valid",
    [
        ("DNS:*.example.org", "redis1.example.org", True),
        ("DNS:Redis1.example.org", "redis1.example.org", True),
        ("DNS:*.example.org", "redis1.dc.example.org", False),
        ("DNS:192.0.2.1", "192.0.2.1", False),
        ("IP:2001:db8::1", "2001:db8:0::1", True),
    ],
)
def test_certificate_must_match_the_server_address(folder, certificate_errors, names, address, is_valid):
    certificate(folder, "ca", names)
    assert certificate_errors(address) == [Message("TLS_CERT_NAME_MISMATCH", address)] * (not is_valid)


@pytest.mark.parametrize(
    ("mode", "clients", "is_valid"),
    [
        ("standalone", "both", True),
        ("replication", "password", True),
        ("replication", "both", False),
        ("cluster", "password", False),
    ],
)
def test_server_certificate_needs_client_auth_for_mtls_between_servers(
    folder, certificate_errors, mode, clients, is_valid
):
    certificate(folder, "ca", more=["extendedKeyUsage=serverAuth"])
    found = certificate_errors(redis_mode=mode, redis_tls_clients=clients)
    assert found == [Message("TLS_CERT_NO_CLIENT_AUTH")] * (not is_valid)


def test_rejects_certificate_without_server_auth(folder, certificate_errors):
    certificate(folder, "ca", more=["extendedKeyUsage=clientAuth"])
    assert certificate_errors() == [Message("TLS_CERT_NO_SERVER_AUTH")]


def test_rejects_certificate_that_is_not_yet_valid(folder, certificate_errors, monkeypatch):
    certificate(folder, "ca")
    real = issued.datetime.datetime

    class Earlier(real):
        @classmethod
        def now(cls, tz=None):
            return real.now(tz) - issued.datetime.timedelta(days=2)

    monkeypatch.setattr(issued.datetime, "datetime", Earlier)
    assert certificate_errors() == [Message("TLS_CERT_NOT_YET_VALID", "issued/redis1.crt")]


def test_rejects_misnamed_certificate_and_certificate_containing_a_key(folder, certificate_errors):
    certificate(folder, "ca")
    path = folder / "issued/redis1.crt"
    path.rename(path.with_suffix(".pem"))
    assert certificate_errors() == [Message("TLS_FILE_MISNAMED", "issued/redis1.pem", "redis1.crt", "redis1.key")]
    path.write_text(path.with_suffix(".pem").read_text() + path.with_suffix(".key").read_text())
    assert certificate_errors() == [Message("TLS_CERT_CONTAINS_KEY")]


def test_reports_one_error_per_key_or_ca_problem(folder, certificate_errors):
    certificate(folder, "ca")
    key = folder / "issued/redis1.key"
    original_key = key.read_text()
    key.unlink()
    assert certificate_errors() == [
        Message("TLS_KEY_PAIR_INCOMPLETE", "redis_ca_dir", "/issued/redis1.key", "redis1.crt")
    ]
    key.write_text((folder / "ca.key").read_text())
    assert certificate_errors() == [Message("TLS_CERT_KEY_MISMATCH", "redis1.key")]
    key.write_text("$ANSIBLE_VAULT;1.1;AES256\n6161\n")
    assert certificate_errors() == []
    key.write_text("no key")
    assert certificate_errors() == [Message("TLS_CERT_UNREADABLE")]
    key.write_text(original_key)
    (folder / "ca.crt").unlink()
    assert certificate_errors() == [Message("TLS_CA_MISSING", "/ca.crt")]


@pytest.mark.parametrize(
    ("address", "clients", "expected_error"),
    [
        ("192.0.2.1", "password", ""),
        ("192.0.2.9", "password", Message("TLS_CERT_NAME_MISMATCH", "192.0.2.9", "[redis1]")),
        ("192.0.2.1", "both", Message("TLS_CERT_NO_CLIENT_AUTH", "[redis1]")),
    ],
)
def test_certificate_of_sentinel_only_host_is_checked_against_the_deployment_ca(
    folder, address, clients, expected_error
):
    certificate(folder, "ca", more=["extendedKeyUsage=serverAuth"])
    common = {"redis_password": "long enough for all"}
    deployment = {"redis_deployment": "cache", "redis_mode": "sentinel", "redis_tls": "required"}
    values = {**common, **deployment, "redis_tls_clients": clients}
    usual = schema.baselines()
    servers = [
        Instance(name, (name, 22), values, {}, {}, **usual, authority=str(folder)) for name in ("cache1", "cache2")
    ]
    sentinel_hosts = [*servers, Instance("redis1", (address, 22), common, {}, {}, **usual, authority="elsewhere")]
    errors, _warnings = inventory.check(servers, schema.options(), schema.load(), sentinel_hosts)
    assert [error for error in errors if "redis_ca_dir" in error] == ([expected_error] if expected_error else [])


def test_inventory_check_rejects_truncated_trusted_ca(folder):
    (folder / "trusted").mkdir()
    (folder / "trusted/new.crt").write_text((folder / "ca.crt").read_text()[:300])
    values = {"redis_deployment": "cache", "redis_password": "long enough for all", "redis_tls": "required"}
    instance = Instance("redis1", ("192.0.2.1", 22), values, {}, {}, **schema.baselines(), authority=str(folder))
    errors, _warnings = inventory.check([instance], schema.options(), schema.load())
    assert errors == [Message("TLS_CA_UNREADABLE", "redis_ca_dir", "trusted/new.crt")]
