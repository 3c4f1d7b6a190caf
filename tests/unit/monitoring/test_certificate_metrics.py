"""The job that exports certificate expiry times."""

import subprocess
import sys
import time

import pytest
from ansible_collections.cistern.core.plugins.module_utils.monitoring import certificates
from messages import raises
from prometheus_client.parser import text_string_to_metric_families
from promtool import check_metrics


def test_expiry_metric_is_exported_only_for_certificates_in_use(tmp_path):
    command = "openssl req -x509 -newkey ed25519 -nodes -keyout /dev/null -subj /CN=test -days 2"
    pem = subprocess.check_output(command.split())
    in_use = [tmp_path / "cistern-citus/node.crt", tmp_path / "cistern-redis/tls/ca.crt"]
    for path in (*in_use, tmp_path / "cistern-redis/plain/ca.crt"):
        path.parent.mkdir(parents=True)
        path.write_bytes(pem)
    (tmp_path / "cistern-redis/tls/endpoints").touch()
    target = tmp_path / "certificates.prom"
    certificates.write_metrics(target, tmp_path)
    check_metrics(target.read_text(encoding="utf-8"))
    [family] = text_string_to_metric_families(target.read_text(encoding="utf-8"))
    assert (family.name, family.type, target.stat().st_mode & 0o777) == (certificates.METRIC, "gauge", 0o644)
    expiry = pytest.approx(time.time() + 2 * 86400, abs=600)
    assert {each.labels["path"]: each.value for each in family.samples} == {str(path): expiry for path in in_use}


def test_certificate_metrics_error_names_the_missing_python_package(tmp_path, monkeypatch):
    monkeypatch.setitem(sys.modules, "prometheus_client", None)
    with raises(ImportError, "HOST_PYTHON_LIBRARY_MISSING", "python3-prometheus-client"):
        certificates.write_metrics(tmp_path / "certificates.prom", tmp_path)
