"""Protocols and ciphers that are spelled rightly, and by which nobody could come in."""

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.redis import ciphers
from ansible_collections.cistern.core.plugins.plugin_utils.redis.instance import Instance
from messages import Message

OLD = {"tls-protocols": "TLSv1.2"}


@pytest.mark.parametrize(
    "settings, wrong",
    [
        ({}, ""),
        ({"tls-protocols": "TLSv1.2 TLSv1.3"}, ""),
        ({"tls-protocols": "TLSv1.3"}, ""),
        ({"tls-protocols": "TLSv1 TLSv1.1"}, Message("TLS_PROTOCOLS_UNUSABLE", "tls-protocols")),
        # as servers take it
        ({"tls-protocols": "tlsv1.3"}, ""),
        ({**OLD, "tls-ciphers": "ECDHE-ECDSA-AES256-GCM-SHA384"}, ""),
        ({**OLD, "tls-ciphers": "ECDHE+AESGCM:ECDHE+CHACHA20"}, ""),
        # the keys are EC
        ({**OLD, "tls-ciphers": "ECDHE-RSA-AES256-GCM-SHA384"}, Message("TLS_CIPHERS_UNUSABLE", "tls-ciphers")),
        # with 1.3 they are not needed
        ({"tls-ciphers": "ECDHE-RSA-AES256-GCM-SHA384"}, ""),
        ({"tls-ciphers": "ECDHE-ECDSA-AES256-GCM-SHA383"}, Message("TLS_CIPHERS_UNKNOWN", "tls-ciphers")),
        ({"tls-ciphers": "TLS_AES_256_GCM_SHA384"}, Message("TLS_CIPHERS_UNKNOWN", "tls-ciphersuites")),
        ({"tls-ciphersuites": "TLS_AES_256_GCM_SHA384:TLS_AES_128_GCM_SHA256"}, ""),
        ({"tls-ciphersuites": "TLS_AES_128_CCM_SHA256"}, Message("TLS_CIPHERSUITES_UNUSABLE", "tls-ciphersuites")),
        ({"tls-ciphersuites": "TLS_AES_128_CCM_SHA256:TLS_AES_128_GCM_SHA256"}, ""),
        ({**OLD, "tls-ciphersuites": "TLS_AES_128_CCM_SHA256"}, ""),
        ({"tls-ciphersuites": "TLS_AES_256_GCM_SHA384 TLS_AES_128_GCM_SHA256"}, Message("TLS_CIPHERSUITE_UNKNOWN")),
    ],
)
def test_rejects_unusable_ciphers(settings, wrong):
    instance = Instance("redis1", ("redis1", 22), {"redis_tls": "both", "redis_config": settings}, {}, {}, {})
    found = [*ciphers.problems(instance)]
    assert found == ([wrong] if wrong else [])
    assert ciphers.shared(instance) == settings


def test_one_that_is_no_text_is_told_once():
    settings = {"tls-protocols": 1.3, "tls-ciphers": ["DEFAULT"], "tls-ciphersuites": ["TLS_AES_256_GCM_SHA384"]}
    instance = Instance("redis1", ("redis1", 22), {"redis_tls": "both", "redis_config": settings}, {}, {}, {})
    assert [*ciphers.problems(instance)] == []


def test_a_key_of_somebody_else_may_be_another(tmp_path):
    (tmp_path / "issued").mkdir()
    (tmp_path / "issued/redis1.crt").write_text("of RSA")
    settings = {**OLD, "tls-ciphers": "ECDHE-RSA-AES256-GCM-SHA384"}
    instance = Instance("redis1", ("redis1", 22), {"redis_config": settings}, {}, {}, {}, authority=str(tmp_path))
    assert [*ciphers.problems(instance)] == []
