"""Externally issued certificates for Redis."""

from unittest import mock

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.cistern.core.plugins.module_utils.host.certificate import OTHER_CA, ROTATION_REQUESTED
from ansible_collections.cistern.core.plugins.plugin_utils import ansible_compat
from ansible_collections.cistern.core.plugins.plugin_utils.common import external_certificates
from ansible_collections.cistern.core.plugins.plugin_utils.common.certificates import Authority
from ansible_collections.cistern.core.plugins.plugin_utils.redis import certificates, tls_checks
from ansible_collections.cistern.core.plugins.plugin_utils.redis.deployments import build_deployments
from issued_certificates import create_authority, issue_certificate
from messages import Message
from redis_specs import build_instance, build_observation, build_spec, validate


@pytest.fixture
def directory(tmp_path):
    (tmp_path / "issued").mkdir()
    create_authority(tmp_path, "ca")
    return tmp_path


@pytest.fixture
def certificate_errors(directory):
    def find_errors(address="192.0.2.1", **more):
        instance = build_instance(
            "redis1", redis_tls="required", redis_address=address, redis_ca_dir=str(directory), **more
        )
        errors = tls_checks.find_certificate_errors(tls_checks.CertificateHolder(instance, instance))
        return [str(error).replace(str(directory), "") for error in errors]

    return find_errors


def test_host_without_an_external_certificate_uses_the_generated_one(directory, certificate_errors):
    assert certificate_errors() == []
    found = certificates.describe_server_certificate(
        Authority(str(directory)), "redis1", "cache", "redis", [], signed="by us"
    )
    assert (found.issued, found.certificate_content) == (False, "by us")


def test_external_certificate_is_used_only_for_its_host(directory, certificate_errors):
    issue_certificate(directory, "ca")
    assert certificate_errors() == []
    text = (directory / "issued/redis1.crt").read_text()
    for host, expected in {"redis1": (True, text), "redis2": (False, "")}.items():
        found = certificates.describe_server_certificate(Authority(str(directory)), host, "cache", "redis", [])
        assert (found.issued, found.certificate_content) == expected


@pytest.mark.parametrize(
    ("name", "code"), [("issued/redis1.key", "TLS_CERT_KEY_MISMATCH"), ("ca.key", "TLS_CA_KEY_MISMATCH")]
)
def test_vault_encrypted_key_must_match_its_certificate(directory, certificate_errors, monkeypatch, name, code):
    secret = VaultSecret(b"secret")
    loader = DataLoader()
    loader.set_vault_secrets([("default", secret)])
    monkeypatch.setattr(ansible_compat, "_get_running_task", lambda: mock.Mock(get_loader=lambda: loader))
    issue_certificate(directory, "ca")
    create_authority(directory, "other")
    for source, expected in ((name, []), ("other.key", [Message(code)])):
        (directory / name).write_bytes(VaultLib().encrypt((directory / source).read_bytes(), secret))
        assert certificate_errors() == expected


def warnings(directory, **values):
    instance = build_instance("redis1", redis_ca_dir=str(directory), **values)
    found = tls_checks.find_certificate_warnings([tls_checks.CertificateHolder(instance, instance)])
    return [each for each in found if not each.is_critical]


def test_warns_about_an_unused_certificate_file_only_if_some_host_lacks_a_certificate(directory):
    assert Message("TLS_CERT_UNUSED") not in warnings(directory, redis_tls="both")
    issue_certificate(directory, "ca", host="redis1.example.org")
    assert Message("TLS_CERT_UNUSED", "redis1.example.org.crt") in warnings(directory, redis_tls="both")
    # The unused certificate may belong to another inventory.
    issue_certificate(directory, "ca")
    assert Message("TLS_CERT_UNUSED") not in warnings(directory, redis_tls="both")


@pytest.mark.parametrize(
    "tls, clients, warned", [("off", "mtls", True), ("off", "password", False), ("required", "mtls", False)]
)
def test_warns_about_client_certificates_without_tls(directory, tls, clients, warned):
    assert (
        Message("TLS_CLIENT_AUTH_INACTIVE") in warnings(directory, redis_tls=tls, redis_tls_clients=clients)
    ) == warned


@pytest.mark.parametrize(
    "reason, left_out, refused",
    [(OTHER_CA, "b", True), (OTHER_CA, "s", True), (OTHER_CA, "elsewhere", False), (ROTATION_REQUESTED, "b", False)],
)
def test_refuses_to_change_the_ca_on_only_some_hosts_of_a_deployment(reason, left_out, refused):
    spec = build_spec({"a": {}, "b": {}}, {"s": {}}, redis_mode="sentinel", redis_tls="required")
    observed = {"a": build_observation({"certificate": {"renewal": reason}})}
    found = tls_checks.check_ca_change_includes_all_hosts(build_deployments(spec), observed, {left_out})
    assert [*found] == [Message("TLS_CA_CHANGE_PARTIAL", "--limit", left_out)] * refused


def test_intermediate_ca_must_be_appended_to_the_certificate(directory, certificate_errors):
    create_authority(directory, "between", by="ca")
    issue_certificate(directory, "between")
    assert certificate_errors() == [Message("TLS_CERT_UNTRUSTED", "/ca.crt")]
    with open(directory / "issued/redis1.crt", "a") as file:
        file.write((directory / "between.crt").read_text())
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
def test_certificate_must_match_the_server_address(directory, certificate_errors, names, address, is_valid):
    issue_certificate(directory, "ca", names)
    assert certificate_errors(address) == [Message("TLS_CERT_NAME_MISMATCH", address)] * (not is_valid)


@pytest.mark.parametrize(
    ("mode", "clients", "is_valid"),
    [
        ("standalone", "mtls", True),
        ("replication", "password", True),
        ("replication", "mtls", False),
        ("cluster", "password", False),
    ],
)
def test_server_certificate_needs_the_client_auth_key_usage_for_mtls_between_servers(
    directory, certificate_errors, mode, clients, is_valid
):
    issue_certificate(directory, "ca", more=["extendedKeyUsage=serverAuth"])
    found = certificate_errors(redis_mode=mode, redis_tls_clients=clients)
    assert found == [Message("TLS_CERT_NO_CLIENT_AUTH")] * (not is_valid)


def test_rejects_a_certificate_without_the_server_auth_key_usage(directory, certificate_errors):
    issue_certificate(directory, "ca", more=["extendedKeyUsage=clientAuth"])
    assert certificate_errors() == [Message("TLS_CERT_NO_SERVER_AUTH")]


def test_rejects_certificate_that_is_not_yet_valid(directory, certificate_errors, monkeypatch):
    issue_certificate(directory, "ca")
    real = external_certificates.datetime.datetime

    class Earlier(real):
        @classmethod
        def now(cls, tz=None):
            return real.now(tz) - external_certificates.datetime.timedelta(days=2)

    monkeypatch.setattr(external_certificates.datetime, "datetime", Earlier)
    assert certificate_errors() == [Message("TLS_CERT_NOT_YET_VALID", "issued/redis1.crt")]


def test_rejects_misnamed_certificate_and_certificate_containing_a_key(directory, certificate_errors):
    issue_certificate(directory, "ca")
    path = directory / "issued/redis1.crt"
    path.rename(path.with_suffix(".pem"))
    assert certificate_errors() == [Message("TLS_FILE_MISNAMED", "issued/redis1.pem", "redis1.crt", "redis1.key")]
    path.write_text(path.with_suffix(".pem").read_text() + path.with_suffix(".key").read_text())
    assert certificate_errors() == [Message("TLS_CERT_CONTAINS_KEY")]


def test_each_tls_key_or_ca_file_problem_produces_exactly_one_error(directory, certificate_errors):
    issue_certificate(directory, "ca")
    key = directory / "issued/redis1.key"
    original_key = key.read_text()
    key.unlink()
    assert certificate_errors() == [
        Message("TLS_KEY_PAIR_INCOMPLETE", "redis_ca_dir", "/issued/redis1.key", "redis1.crt")
    ]
    key.write_text((directory / "ca.key").read_text())
    assert certificate_errors() == [Message("TLS_CERT_KEY_MISMATCH", "redis1.key")]
    key.write_text("$ANSIBLE_VAULT;1.1;AES256\n6161\n")
    assert certificate_errors() == []
    key.write_text("no key")
    assert certificate_errors() == [Message("TLS_CERT_UNREADABLE")]
    key.write_text(original_key)
    (directory / "ca.crt").unlink()
    assert certificate_errors() == [Message("TLS_CA_MISSING", "/ca.crt")]


@pytest.mark.parametrize(
    ("address", "clients", "expected_error"),
    [
        ("192.0.2.1", "password", ""),
        ("192.0.2.9", "password", Message("TLS_CERT_NAME_MISMATCH", "192.0.2.9", "[redis1]")),
        ("192.0.2.1", "mtls", Message("TLS_CERT_NO_CLIENT_AUTH", "[redis1]")),
    ],
)
def test_certificate_of_sentinel_only_host_is_checked_against_the_deployment_ca(
    directory, address, clients, expected_error
):
    issue_certificate(directory, "ca", more=["extendedKeyUsage=serverAuth"])
    values = {
        "redis_mode": "sentinel",
        "redis_tls": "required",
        "redis_tls_clients": clients,
        "redis_ca_dir": str(directory),
    }
    sentinels = {"cache1": {}, "cache2": {}, "redis1": {"ansible_host": address, "redis_ca_dir": "/elsewhere"}}
    errors, _warnings = validate(build_spec({"cache1": values, "cache2": values}, sentinels))
    assert [error for error in errors if "redis_ca_dir" in str(error)] == ([expected_error] if expected_error else [])


def test_inventory_check_rejects_truncated_trusted_ca(directory):
    (directory / "trusted").mkdir()
    (directory / "trusted/new.crt").write_text((directory / "ca.crt").read_text()[:300])
    errors, _warnings = validate(build_spec({"redis1": {}}, redis_tls="required", redis_ca_dir=str(directory)))
    assert errors == [Message("TLS_CA_UNREADABLE", "redis_ca_dir", "trusted/new.crt")]
