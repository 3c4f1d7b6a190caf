"""TLS protocol and cipher settings that are syntactically valid but that no client could negotiate."""

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.redis.deployments import build_deployments
from ansible_collections.cistern.core.plugins.plugin_utils.redis.tls_checks import validate_ciphers
from messages import Message
from redis_specs import build_instance, build_spec

TLS_1_2 = {"tls-protocols": "TLSv1.2"}


@pytest.mark.parametrize(
    "settings, error",
    [
        ({}, ""),
        ({"tls-protocols": "TLSv1.2 TLSv1.3"}, ""),
        ({"tls-protocols": "TLSv1.3"}, ""),
        ({"tls-protocols": "TLSv1 TLSv1.1"}, Message("TLS_PROTOCOLS_UNUSABLE", "tls-protocols")),
        # The server ignores case.
        ({"tls-protocols": "tlsv1.3"}, ""),
        ({**TLS_1_2, "tls-ciphers": "ECDHE-ECDSA-AES256-GCM-SHA384"}, ""),
        ({**TLS_1_2, "tls-ciphers": "ECDHE+AESGCM:ECDHE+CHACHA20"}, ""),
        # The generated keys are EC keys.
        ({**TLS_1_2, "tls-ciphers": "ECDHE-RSA-AES256-GCM-SHA384"}, Message("TLS_CIPHERS_UNUSABLE", "tls-ciphers")),
        # TLS 1.3 does not use tls-ciphers.
        ({"tls-ciphers": "ECDHE-RSA-AES256-GCM-SHA384"}, ""),
        ({"tls-ciphers": "ECDHE-ECDSA-AES256-GCM-SHA383"}, Message("TLS_CIPHERS_UNKNOWN", "tls-ciphers")),
        ({"tls-ciphers": "TLS_AES_256_GCM_SHA384"}, Message("TLS_CIPHERS_UNKNOWN", "tls-ciphersuites")),
        ({"tls-ciphersuites": "TLS_AES_256_GCM_SHA384:TLS_AES_128_GCM_SHA256"}, ""),
        ({"tls-ciphersuites": "TLS_AES_128_CCM_SHA256"}, Message("TLS_CIPHERSUITES_UNUSABLE", "tls-ciphersuites")),
        ({"tls-ciphersuites": "TLS_AES_128_CCM_SHA256:TLS_AES_128_GCM_SHA256"}, ""),
        ({**TLS_1_2, "tls-ciphersuites": "TLS_AES_128_CCM_SHA256"}, ""),
        ({"tls-ciphersuites": "TLS_AES_256_GCM_SHA384 TLS_AES_128_GCM_SHA256"}, Message("TLS_CIPHERSUITE_UNKNOWN")),
    ],
)
def test_rejects_unusable_ciphers(settings, error):
    spec = build_spec({"redis1": {}}, redis_tls="both", redis_config=settings)
    found = [*validate_ciphers(spec.instances["redis1"])]
    assert found == ([error] if error else [])
    assert build_deployments(spec)["cache"].tls_settings == settings


def test_cipher_validation_ignores_settings_of_the_wrong_type():
    settings = {"tls-protocols": 1.3, "tls-ciphers": ["DEFAULT"], "tls-ciphersuites": ["TLS_AES_256_GCM_SHA384"]}
    instance = build_instance(redis_tls="both", redis_config=settings)
    assert [*validate_ciphers(instance)] == []


def test_accepts_rsa_ciphers_with_an_externally_issued_certificate(tmp_path):
    (tmp_path / "issued").mkdir()
    (tmp_path / "issued/redis1.crt").write_text("of RSA")
    settings = {**TLS_1_2, "tls-ciphers": "ECDHE-RSA-AES256-GCM-SHA384"}
    instance = build_instance("redis1", redis_config=settings, redis_ca_dir=str(tmp_path))
    assert [*validate_ciphers(instance)] == []
