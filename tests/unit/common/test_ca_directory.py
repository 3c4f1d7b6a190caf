"""Runs whose controller lacks the CA directory."""

import pytest
import redis_specs
from ansible_collections.cistern.core.plugins.module_utils.host.certificate import (
    CA_MISSING,
    CERTIFICATE_MISSING,
    UNTRUSTED,
)
from ansible_collections.cistern.core.plugins.plugin_utils.common import certificates
from ansible_collections.cistern.core.plugins.plugin_utils.redis import tls_checks
from ansible_collections.cistern.core.plugins.plugin_utils.redis.deployments import build_deployments
from certificates import Authority
from messages import Message


@pytest.mark.parametrize(
    ("has_ca", "reports", "errors", "warnings"),
    [
        (False, {"a": CERTIFICATE_MISSING, "b": CERTIFICATE_MISSING}, [], ["TLS_CA_NEW"]),
        (False, {"a": CA_MISSING, "b": CERTIFICATE_MISSING}, ["TLS_CA_LOST"], []),
        (False, {"a": None, "b": CERTIFICATE_MISSING}, ["TLS_CA_HOSTS_UNCHECKED"], []),
        (False, {"a": None, "b": None}, [], []),
        (True, {"a": UNTRUSTED, "b": CERTIFICATE_MISSING}, ["TLS_CA_LOST"], []),
        (True, {"a": None, "b": CERTIFICATE_MISSING}, [], []),
    ],
)
def test_creates_ca_only_if_no_host_has_a_certificate(tmp_path, has_ca, reports, errors, warnings):
    if has_ca:
        (tmp_path / "ca.crt").write_text(Authority.unknown().pem())
    inspected = [(host, reason) for host, reason in reports.items() if reason]
    others = [host for host, reason in reports.items() if not reason]
    found = certificates.check_controller_has_ca(tmp_path, "citus_ca_dir", inspected, others, "/etc/ssl/ca.crt")
    assert [(each.code, each.is_critical) for each in found] == [(code, code in errors) for code in errors + warnings]


@pytest.mark.parametrize(
    ("observed", "error"),
    [
        (
            {"old1": {"instance": {"certificate": {"renewal": CA_MISSING}}}, "watch1": {}},
            Message("TLS_CA_LOST", "old1"),
        ),
        (
            {"old1": {}, "watch1": {"sentinel": {"certificate": {"renewal": CA_MISSING}}}},
            Message("TLS_CA_LOST", "watch1"),
        ),
        ({"watch1": {}}, Message("TLS_CA_HOSTS_UNCHECKED", "old1")),
    ],
)
def test_new_deployment_does_not_create_a_ca_if_another_deployment_used_the_same_ca_directory(
    tmp_path, observed, error
):
    hosts = {
        "old1": {"redis_deployment": "old", "redis_mode": "sentinel", "redis_tls": "required"},
        "new1": {"redis_deployment": "new", "redis_tls": "required"},
        "plain1": {"redis_deployment": "plain"},
    }
    spec = redis_specs.build_spec(hosts, {"watch1": {}}, redis_ca_dir=str(tmp_path))
    observed = {**observed, "new1": {"instance": {"certificate": {"renewal": CERTIFICATE_MISSING}}}}
    reports = {host: redis_specs.build_observation(**parts) for host, parts in observed.items()}
    assert [*tls_checks.check_controller_has_cas(spec, build_deployments(spec), reports)] == [error]
