"""Validating externally issued node certificates, and the names that other nodes accept in them."""

import citus_specs
import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.citus import inventory
from ansible_collections.cistern.core.plugins.plugin_utils.citus.spec import Cluster
from issued_certificates import create_authority, issue_certificate
from messages import Message

FOR_SERVERS, FOR_BOTH = "extendedKeyUsage=serverAuth", "extendedKeyUsage=serverAuth,clientAuth"


@pytest.fixture
def directory(tmp_path):
    (tmp_path / "issued").mkdir()
    create_authority(tmp_path, "ca")
    return tmp_path


def node(directory, **values):
    return citus_specs.build_node("db1", ansible_host="192.0.2.1", citus_ca_dir=str(directory), **values)


@pytest.mark.parametrize(
    ("more", "wrong"),
    [
        ({}, None),
        ({"more": [FOR_BOTH]}, None),
        ({"more": [FOR_SERVERS]}, Message("TLS_CERT_NO_CLIENT_AUTH", "db1")),
        ({"names": "IP:192.0.2.9"}, Message("TLS_CERT_NAME_MISMATCH", "192.0.2.1", "citus_address")),
        ({"subject": "/O=example"}, Message("CITUS_CERT_NO_COMMON_NAME", "db1")),
        (
            {"subject": "/CN=db1.example.org"},
            Message("CITUS_CERT_NAME_NOT_LISTED", "citus_certificate_names", "db1.example.org"),
        ),
    ],
)
def test_validates_externally_issued_certificate(directory, more, wrong):
    issue_certificate(directory, "ca", host="db1", **more)
    errors = citus_specs.list_errors(Cluster([node(directory)], []))
    assert errors == ([wrong] if wrong else [])


def test_node_hostnames_and_addresses_are_allowed_as_common_names_only_with_an_external_ca(directory):
    """This includes a previous external CA, which stays in trusted/ until its certificates are replaced."""
    one = node(directory, citus_certificate_names=["db1.example.org"])
    assert inventory.list_external_certificate_common_names([one]) == []
    names = ["192.0.2.1", "db1", "db1.example.org"]
    issue_certificate(directory, "ca", host="db1")
    assert inventory.list_external_certificate_common_names([one]) == names
    (directory / "issued").rename(directory / "trusted")
    assert inventory.list_external_certificate_common_names([one]) == names
