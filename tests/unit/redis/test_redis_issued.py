"""Certificates of Redis that the operator has from somebody else."""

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
def wrong(folder):
    def of(address="192.0.2.1", **more):
        values = {"redis_tls": "required", "redis_address": address, **more}
        instance = Instance("redis1", (address, 22), values, {}, {}, {}, authority=str(folder))
        return [text.replace(str(folder), "") for text in certificates.problems(instance)]

    return of


def test_a_host_without_one_gets_its_own_as_before(folder, wrong):
    assert wrong() == []
    found = certificates.of_server({"dir": str(folder), "host": "redis1"}, "cache", "redis", [], signed="by us")
    assert (found["issued"], found["certificate_content"]) == (False, "by us")


def test_the_one_of_its_host_is_what_a_server_is_to_have(folder, wrong):
    certificate(folder, "ca")
    assert wrong() == []
    text = (folder / "issued/redis1.crt").read_text()
    for host, expected in {"redis1": (True, text), "redis2": (False, "")}.items():
        found = certificates.of_server({"dir": str(folder), "host": host}, "cache", "redis", [])
        assert (found["issued"], found["certificate_content"]) == expected


def warnings(folder, **values):
    instance = Instance("redis1", ("192.0.2.1", 22), values, {}, {}, {}, authority=str(folder))
    return [text for refuse, text, _names in certificates.risks([instance]) if not refuse]


def test_one_in_the_name_of_no_host_is_told_while_a_host_has_none(folder):
    assert Message("TLS_CERT_UNUSED") not in warnings(folder, redis_tls="both")
    certificate(folder, "ca", host="redis1.example.org")
    assert Message("TLS_CERT_UNUSED", "redis1.example.org.crt") in warnings(folder, redis_tls="both")
    # another inventory may have its own there
    certificate(folder, "ca")
    assert Message("TLS_CERT_UNUSED") not in warnings(folder, redis_tls="both")


@pytest.mark.parametrize(
    "tls, clients, warned", [("off", "both", True), ("off", "password", False), ("required", "both", False)]
)
def test_certificates_of_clients_are_nothing_without_tls(folder, tls, clients, warned):
    assert (Message("TLS_CLIENT_AUTH_INACTIVE") in warnings(folder, redis_tls=tls, redis_tls_clients=clients)) == warned


@pytest.mark.parametrize(
    "why, left_out, refused",
    [(OTHER_CA, "b", True), (OTHER_CA, "s", True), (OTHER_CA, "elsewhere", False), (ROTATED, "b", False)],
)
def test_a_deployment_moves_to_another_ca_with_all_of_its_hosts(why, left_out, refused):
    declared = {"cache": {"tls": "required", "nodes": [{"host": "a"}, {"host": "b"}], "sentinels": [{"host": "s"}]}}
    found = certificates.moved_in_part(declared, {"a": {"instance": {"certificate": why}}}, {left_out})
    assert [*found] == [Message("TLS_CA_CHANGE_PARTIAL", "--limit", left_out)] * refused


def test_a_ca_between_stands_below_it(folder, wrong):
    authority(folder, "between", by="ca")
    certificate(folder, "between")
    assert wrong() == [Message("TLS_CERT_UNTRUSTED", "/ca.crt")]
    with open(folder / "issued/redis1.crt", "a") as file:
        file.write((folder / "between.crt").read_text())
    assert wrong() == []


@pytest.mark.parametrize(
    "names, address, good",
    [
        ("DNS:*.example.org", "redis1.example.org", True),
        ("DNS:Redis1.example.org", "redis1.example.org", True),
        ("DNS:*.example.org", "redis1.dc.example.org", False),
        ("DNS:192.0.2.1", "192.0.2.1", False),
        ("IP:2001:db8::1", "2001:db8:0::1", True),
    ],
)
def test_it_has_to_name_where_clients_connect(folder, wrong, names, address, good):
    certificate(folder, "ca", names)
    assert wrong(address) == [Message("TLS_CERT_NAME_MISMATCH", address)] * (not good)


@pytest.mark.parametrize(
    ("mode", "clients", "good"),
    [
        ("standalone", "both", True),
        ("replication", "password", True),
        ("replication", "both", False),
        ("cluster", "password", False),
    ],
)
def test_what_servers_show_to_each_other_is_for_clients_too(folder, wrong, mode, clients, good):
    certificate(folder, "ca", more=["extendedKeyUsage=serverAuth"])
    found = wrong(redis_mode=mode, redis_tls_clients=clients)
    assert found == [Message("TLS_CERT_NO_CLIENT_AUTH")] * (not good)


def test_one_for_clients_alone_is_none_of_a_server(folder, wrong):
    certificate(folder, "ca", more=["extendedKeyUsage=clientAuth"])
    assert wrong() == [Message("TLS_CERT_NO_SERVER_AUTH")]


def test_it_has_to_be_valid_now(folder, wrong, monkeypatch):
    certificate(folder, "ca")
    real = issued.datetime.datetime

    class Earlier(real):
        @classmethod
        def now(cls, tz=None):
            return real.now(tz) - issued.datetime.timedelta(days=2)

    monkeypatch.setattr(issued.datetime, "datetime", Earlier)
    assert wrong() == [Message("TLS_CERT_NOT_YET_VALID", "issued/redis1.crt")]


def test_one_that_nobody_reads_or_everybody_is_named(folder, wrong):
    certificate(folder, "ca")
    path = folder / "issued/redis1.crt"
    path.rename(path.with_suffix(".pem"))
    assert wrong() == [Message("TLS_FILE_MISNAMED", "issued/redis1.pem", "redis1.crt", "redis1.key")]
    path.write_text(path.with_suffix(".pem").read_text() + path.with_suffix(".key").read_text())
    assert wrong() == [Message("TLS_CERT_CONTAINS_KEY")]


def test_each_mistake_is_one_sentence(folder, wrong):
    certificate(folder, "ca")
    key = folder / "issued/redis1.key"
    was = key.read_text()
    key.unlink()
    assert wrong() == [Message("TLS_KEY_PAIR_INCOMPLETE", "redis_ca_dir", "/issued/redis1.key", "redis1.crt")]
    key.write_text((folder / "ca.key").read_text())
    assert wrong() == [Message("TLS_CERT_KEY_MISMATCH", "redis1.key")]
    key.write_text("$ANSIBLE_VAULT;1.1;AES256\n6161\n")
    assert wrong() == []
    key.write_text("no key")
    assert wrong() == [Message("TLS_CERT_UNREADABLE")]
    key.write_text(was)
    (folder / "ca.crt").unlink()
    assert wrong() == [Message("TLS_CA_MISSING", "/ca.crt")]


@pytest.mark.parametrize(
    ("address", "clients", "part"),
    [
        ("192.0.2.1", "password", ""),
        ("192.0.2.9", "password", Message("TLS_CERT_NAME_MISMATCH", "192.0.2.9", "[redis1]")),
        ("192.0.2.1", "both", Message("TLS_CERT_NO_CLIENT_AUTH", "[redis1]")),
    ],
)
def test_that_of_a_host_with_a_sentinel_alone_is_of_the_ca_of_what_it_watches(folder, address, clients, part):
    certificate(folder, "ca", more=["extendedKeyUsage=serverAuth"])
    common = {"redis_password": "long enough for all"}
    of_deployment = {"redis_deployment": "cache", "redis_mode": "sentinel", "redis_tls": "required"}
    values = {**common, **of_deployment, "redis_tls_clients": clients}
    usual = schema.baselines()
    servers = [
        Instance(name, (name, 22), values, {}, {}, **usual, authority=str(folder)) for name in ("cache1", "cache2")
    ]
    watching = [*servers, Instance("redis1", (address, 22), common, {}, {}, **usual, authority="elsewhere")]
    errors, _warnings = inventory.check(servers, schema.options(), schema.load(), watching)
    assert [error for error in errors if "redis_ca_dir" in error] == ([part] if part else [])


def test_inventory_check_rejects_truncated_trusted_ca(folder):
    (folder / "trusted").mkdir()
    (folder / "trusted/new.crt").write_text((folder / "ca.crt").read_text()[:300])
    values = {"redis_deployment": "cache", "redis_password": "long enough for all", "redis_tls": "required"}
    instance = Instance("redis1", ("192.0.2.1", 22), values, {}, {}, **schema.baselines(), authority=str(folder))
    errors, _warnings = inventory.check([instance], schema.options(), schema.load())
    assert errors == [Message("TLS_CA_UNREADABLE", "redis_ca_dir", "trusted/new.crt")]
