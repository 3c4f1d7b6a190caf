"""The CAs that may issue client certificates. tests/integration/tls/test_company_ca.py tests the servers."""

import shutil

import citus_specs
import local_role
import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.citus import check as citus_check
from ansible_collections.cistern.core.plugins.plugin_utils.common import certificates, client_cas, external_certificates
from ansible_collections.cistern.core.plugins.plugin_utils.redis import check as redis_check
from certificates import Authority
from messages import Message

ROOT, OTHER = Authority.unknown("root"), Authority.unknown("other")
OWN, SIBLING = ROOT.create_intermediate("own"), ROOT.create_intermediate("sibling")


def write_ca(directory, text, *trusted):
    (directory / "trusted").mkdir(parents=True)
    (directory / "ca.crt").write_text(text)
    for number, each in enumerate(trusted):
        (directory / f"trusted/{number}.crt").write_text(each)
    return certificates.Authority(str(directory))


@pytest.mark.parametrize(
    ("files", "accepted", "is_broad"),
    [
        ([ROOT.pem(), OTHER.pem()], [], False),
        ([OWN.chain()], [OWN], False),
        ([OWN.chain() + SIBLING.pem() + OTHER.pem()], [OWN], False),
        ([OTHER.pem(), OWN.chain()], [OTHER, OWN], False),
        ([OWN.chain(), ROOT.pem()], [], True),
        ([ROOT.pem() + OWN.pem()], [], True),
    ],
)
def test_only_the_first_ca_of_each_file_issues_client_certificates(tmp_path, files, accepted, is_broad):
    ca = write_ca(tmp_path, *files)
    assert client_cas.format_client_cas(ca, is_for_openssl=False) == "".join(each.pem() for each in accepted)
    assert [*client_cas.find_parent_cas(ca, "citus_ca_dir")] == [Message("TLS_CA_TOO_BROAD", "root")] * is_broad


def test_root_in_trusted_does_not_complete_the_chain(tmp_path):
    write_ca(tmp_path, OWN.pem(), ROOT.pem())
    assert [*certificates.find_ca_errors(str(tmp_path), "citus_ca_dir")] == [Message("TLS_CA_CHAIN_INCOMPLETE")]


@pytest.mark.parametrize(
    ("files", "codes"),
    [
        ([OWN.chain()], []),
        ([ROOT.pem()], ["TLS_CA_TOO_BROAD"]),
        ([SIBLING.chain()], ["TLS_CERT_UNTRUSTED"]),
        ([SIBLING.chain(), OWN.chain()], []),
    ],
)
def test_external_certificate_must_come_from_a_ca_that_the_other_servers_accept(tmp_path, files, codes):
    ca = write_ca(tmp_path, *files)
    OWN.certificate_for(tmp_path / "issued", address="192.0.2.1")
    with open(tmp_path / "issued/client.crt", "a") as file:
        file.write(OWN.pem())
    found = [*external_certificates.find_certificate_errors(ca, "client", "192.0.2.1", "redis")]
    assert [each.code for each in [*found, *client_cas.find_parent_cas(ca, "redis_ca_dir")]] == codes


def find_shared_ca(directory, operation="", **values):
    """Return whether each TLS_CA_SHARED is an error. The checks of both roles must agree."""
    values = {"redis_tls": "required", "redis_tls_clients": "mtls", **citus_specs.VARIABLES, **values}
    values = {"redis_ca_dir": str(directory / "redis"), "citus_ca_dir": str(directory / "citus"), **values}
    groups = {"redis": ["cache1"], "citus": ["db1"], "citus_coordinator": ["db1"]}
    variables = local_role.resolve_host_variables("", "db1", dict.fromkeys(("cache1", "db1"), values), groups)
    of_redis, of_citus = (
        [each.is_critical for each in findings if each.code == "TLS_CA_SHARED"]
        for findings in (
            redis_check.Check(variables.inventory, redis_check.Request(operation=operation)).find_problems(),
            citus_check.validate(variables, citus_check.Request(operation))[0],
        )
    )
    assert of_redis == of_citus
    return of_redis


@pytest.mark.parametrize(
    ("citus", "values", "found"),
    [
        ([SIBLING.chain()], {}, []),
        ([OWN.chain()], {}, [True]),
        ([ROOT.pem()], {}, [True]),
        ([OWN.chain()], {"redis_tls": False}, []),
        ([OWN.chain()], {"redis_tls_clients": "password"}, [False]),
        ([OWN.chain()], {"redis_tls_clients": "password", "citus_ha": True}, [True]),
        ([OWN.chain()], {"operation": "redis_restart"}, [False]),
        # The first two steps of a CA rotation.
        ([OWN.chain(), OTHER.pem()], {}, [False]),
        ([OTHER.pem(), OWN.chain()], {}, [False]),
    ],
)
def test_citus_must_not_trust_the_ca_of_redis(tmp_path, citus, values, found):
    write_ca(tmp_path / "redis", OWN.chain())
    write_ca(tmp_path / "citus", *citus)
    assert find_shared_ca(tmp_path, **values) == found
    shutil.rmtree(tmp_path / "redis")
    assert find_shared_ca(tmp_path, redis_ca_certificate=OWN.chain(), **values) == found


def test_shared_directory_is_refused_before_the_ca_is_created(tmp_path):
    assert find_shared_ca(tmp_path) == []
    assert find_shared_ca(tmp_path, citus_ca_dir=f"{tmp_path}/redis/") == [True]
