"""A CA in the variables <role>_ca_certificate and <role>_ca_key."""

import time

import citus_specs
import local_role
import pytest
import redis_specs
from ansible_collections.cistern.core.plugins.module_utils.host.certificate import CERTIFICATE_MISSING, UNTRUSTED
from ansible_collections.cistern.core.plugins.plugin_utils.citus.spec import read_cluster
from ansible_collections.cistern.core.plugins.plugin_utils.common import certificates
from ansible_collections.cistern.core.plugins.plugin_utils.redis.spec import Spec
from issued_certificates import create_authority, issue_certificate, run_openssl
from messages import Message, extract_codes

PASSWORD = "long enough for a test"


@pytest.fixture(scope="module")
def source(tmp_path_factory):
    directory = tmp_path_factory.mktemp("source")
    (directory / "issued").mkdir()
    create_authority(directory, "root")
    create_authority(directory, "other")
    create_authority(directory, "intermediate", by="root")
    issue_certificate(directory, "root", host="a")
    run_openssl(directory, "pkey", "-in", "root.key", "-aes256", "-passout", "pass:right", "-out", "encrypted.key")
    return directory


@pytest.fixture(scope="module")
def pem(source):
    """{file name: content}."""
    files = {path.name: path.read_text() for path in source.rglob("*.*")}
    files["chain"] = files["intermediate.crt"] + files["root.crt"]
    return {**files, "both": files["root.crt"] + files["root.key"], "truncated": files["root.key"][:120]}


def validate(role, directory, **hosts):
    """Return the errors of hosts, each given as {suffix of a CA variable: value}."""
    variables = {
        name: {"ansible_host": f"192.0.2.{number}", **{f"{role}_ca_{key}": value for key, value in own.items()}}
        for number, (name, own) in enumerate(hosts.items(), 1)
    }
    play = {f"{role}_password": PASSWORD, f"{role}_ca_dir": str(directory)}
    play |= {"redis_tls": "required", "redis_mode": "replication", "redis_deployment": "cache"}
    known = local_role.resolve_host_variables(
        role, "a", variables, {role: [*hosts], "citus_coordinator": ["a"]}, **play
    ).inventory
    if role == "citus":
        return citus_specs.list_errors(read_cluster(known))
    return redis_specs.validate(Spec.read(known))[0]


for_each_role = pytest.mark.parametrize("role", ["redis", "citus"])


@for_each_role
@pytest.mark.parametrize(
    ("ca", "key", "passphrase", "code"),
    [
        ("root.crt", "root.key", "", None),
        ("root.crt", "", "", None),
        ("chain", "intermediate.key", "", None),
        ("root.crt", "encrypted.key", "right", None),
        ("", "root.key", "", "TLS_CA_CERTIFICATE_MISSING"),
        ("/path/to/ca.crt", "", "", "TLS_CA_UNREADABLE"),
        ("both", "", "", "TLS_CERT_CONTAINS_KEY"),
        ("root.key", "root.crt", "", "TLS_CERT_CONTAINS_KEY"),
        ("a.crt", "a.key", "", "TLS_CA_CANNOT_SIGN"),
        ("intermediate.crt", "intermediate.key", "", "TLS_CA_CHAIN_INCOMPLETE"),
        ("chain", "root.key", "", "TLS_CA_KEY_MISMATCH"),
        ("root.crt", "truncated", "", "TLS_CA_KEY_UNREADABLE"),
        ("root.crt", "encrypted.key", "", "TLS_CA_PASSPHRASE_MISSING"),
        ("root.crt", "encrypted.key", "wrong", "TLS_CA_WRONG_PASSPHRASE"),
        ("root.crt", "root.key", "needless", "TLS_CA_WRONG_PASSPHRASE"),
    ],
)
def test_validates_ca_certificate_key_and_passphrase_variables(pem, tmp_path, role, ca, key, passphrase, code):
    own = {"certificate": pem.get(ca, ca).strip(), "key": pem.get(key, ""), "passphrase": passphrase}
    errors = validate(role, tmp_path, a=own, b=own)
    assert errors == ([Message(code, f"{role}_ca_")] if code else [])
    assert pem["root.key"].splitlines()[1] not in str(errors)
    assert [*tmp_path.iterdir()] == []


@for_each_role
def test_ca_key_of_the_wrong_type_is_not_printed_in_the_error(pem, tmp_path, role):
    own = {"certificate": pem["root.crt"], "key": ["not this"]}
    [error] = validate(role, tmp_path, a=own, b=own)
    assert error == Message("VAR_WRONG_TYPE") and "not this" not in str(error)


@for_each_role
def test_rejects_a_deployment_whose_hosts_have_different_cas(pem, tmp_path, role):
    a, b = ({"certificate": pem[f"{name}.crt"], "key": pem[f"{name}.key"]} for name in ("root", "other"))
    assert validate(role, tmp_path, a=a, b=b) == [
        Message("VAR_DIFFERS_BETWEEN_HOSTS", f"{role}_ca_{name}") for name in ("certificate", "key")
    ]


@for_each_role
@pytest.mark.parametrize(
    ("path", "name", "codes"),
    [("ca.crt", "root", []), ("ca.crt", "other", ["TLS_CA_CONFLICT"]), ("trusted/old.crt", "other", [])],
)
def test_rejects_a_ca_certificate_variable_that_differs_from_the_ca_directory(pem, tmp_path, role, path, name, codes):
    (tmp_path / "trusted").mkdir()
    (tmp_path / path).write_text(pem[f"{name}.crt"])
    own = {"certificate": pem["root.crt"]}
    assert extract_codes(validate(role, tmp_path, a=own, b=own)) == codes


@for_each_role
@pytest.mark.parametrize(("name", "codes"), [("root", []), ("other", ["TLS_CERT_UNTRUSTED"])])
def test_externally_issued_certificates_are_checked_against_the_ca_certificate_variable(pem, source, role, name, codes):
    own = {"certificate": pem[f"{name}.crt"]}
    assert extract_codes(validate(role, source, a=own, b=own)) == codes


@pytest.mark.parametrize(("name", "is_rejected"), [("root", False), ("other", True)])
def test_deployments_that_share_a_sentinel_need_the_same_ca_certificate(pem, tmp_path, name, is_rejected):
    hosts = {
        host: {"redis_deployment": host, "redis_ca_certificate": pem[f"{ca}.crt"], "redis_ca_dir": f"{tmp_path}/{host}"}
        for host, ca in (("a", "root"), ("b", name))
    }
    hosts["watch"] = {"redis_ca_key": pem["root.key"]}
    play = {"redis_password": PASSWORD, "redis_mode": "sentinel", "redis_tls": "required"}
    known = local_role.resolve_host_variables(
        "redis", "a", hosts, {"redis": ["a", "b"], "redis_sentinel": ["watch"]}, **play
    )
    errors, _warnings = redis_specs.validate(Spec.read(known.inventory))
    assert [code for code in extract_codes(errors) if "TLS" in code] == ["TLS_SENTINEL_CA_MISMATCH"] * is_rejected


def test_reports_an_expiring_or_expired_ca_certificate_given_in_a_variable(pem, tmp_path, monkeypatch):
    given = {"directory": tmp_path, "variable": "citus_ca_dir", "certificate": pem["root.crt"]}
    assert [*certificates.find_ca_warnings(**given)] == [Message("TLS_CA_EXPIRING", "citus_ca_certificate")]
    monkeypatch.setattr(time, "time", lambda: 2**33)
    assert [*certificates.find_ca_errors(**given)] == [Message("TLS_CA_EXPIRED", "citus_ca_certificate")]


@pytest.mark.parametrize(
    ("reason", "errors"), [(CERTIFICATE_MISSING, []), (UNTRUSTED, [Message("TLS_CA_LOST", "citus_ca_certificate")])]
)
def test_ca_supplied_in_a_variable_must_be_the_issuer_of_the_existing_host_certificates(pem, tmp_path, reason, errors):
    found = certificates.check_controller_has_ca(
        tmp_path, "citus_ca_dir", [("a", reason)], ["b"], "/ca", pem["root.crt"]
    )
    assert found == errors
