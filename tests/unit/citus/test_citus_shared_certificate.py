"""The Citus nodes of one machine share the files node.crt and node.key."""

import shutil

import citus_specs
import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.citus import check
from issued_certificates import create_authority, issue_certificate
from messages import Message

HOSTS = {
    "db1": {"ansible_host": "192.0.2.1"},
    "db2": {
        "ansible_host": "192.0.2.1",
        "citus_instance": "worker",
        "citus_port": 5433,
        "citus_certificate_names": ["db1", "worker.example.org"],
    },
    "db3": {"ansible_host": "192.0.2.3"},
}


@pytest.mark.parametrize(
    ("host", "names"),
    [
        ("db1", {"192.0.2.1", "127.0.0.1", "localhost", "db1", "worker.example.org"}),
        ("db2", {"192.0.2.1", "127.0.0.1", "localhost", "db1", "worker.example.org"}),
        ("db3", {"192.0.2.3"}),
    ],
)
def test_each_node_requests_the_names_of_all_nodes_on_its_machine(tmp_path, host, names):
    directory = {"citus_ca_dir": str(tmp_path)}
    _findings, result = check.validate(citus_specs.build_inventory(HOSTS, **directory)[host], check.Request())
    results = {"__citus_check": records.dump(result), "__citus_observed": citus_specs.dump_observation({})}
    variables = citus_specs.build_inventory(HOSTS, registers=dict.fromkeys(HOSTS, results), **directory)[host]
    assert {*citus_specs.derive("certificates", variables)["server"]["names"]} == names


def test_refuses_different_external_certificates_on_one_machine(tmp_path):
    (tmp_path / "issued").mkdir()
    create_authority(tmp_path, "ca")
    for host, variables in HOSTS.items():
        issue_certificate(tmp_path, "ca", f"IP:{variables['ansible_host']}", host)
    cluster = citus_specs.build_cluster(HOSTS, citus_ca_dir=str(tmp_path))
    assert citus_specs.list_errors(cluster) == [Message("CITUS_CERT_NOT_SHARED", "db1", "db2")]
    for suffix in ("crt", "key"):
        shutil.copy(tmp_path / f"issued/db1.{suffix}", tmp_path / f"issued/db2.{suffix}")
    assert citus_specs.list_errors(cluster) == []
