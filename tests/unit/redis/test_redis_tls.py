"""The staged TLS rollout: the stage that a run reaches, given the observed servers and Sentinels."""

from types import SimpleNamespace

import pytest
import redis_specs
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.certificate import Certificate, CertificateState, Pair
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis import tls
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import checks, drift
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel import drift as sentinel_drift
from ansible_collections.cistern.core.plugins.module_utils.redis.tls import detect_tls_migration_level
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import Node
from ansible_collections.cistern.core.plugins.plugin_utils.redis.certificates import find_client_certificate
from ansible_collections.cistern.core.plugins.plugin_utils.redis.check import Check, Request
from ansible_collections.cistern.core.plugins.plugin_utils.redis.deployments import Deployment
from ansible_collections.cistern.core.plugins.plugin_utils.redis.tls import (
    describe_unfinished_migration,
    plan_client_authentication,
    plan_levels,
)
from messages import Message
from redis_specs import build_observation, build_spec


def instance(name, deployment="cache", tls="required", found=None, mode="sentinel", sentinel=None, **report):
    """Return (host, variables, observation). `found` is its TLS level, or None if it was not inspected."""
    variables = {"redis_deployment": deployment, "redis_mode": mode, "redis_tls": tls}
    return name, variables, None if found is None else build_observation({"tls": found, **report}, sentinel)


def next_stages(*members, sentinel_hosts=()):
    spec = build_spec(
        {name: variables for name, variables, _ in members},
        {each[0]: {"redis_sentinel_deployments": ["cache", "sessions"]} for each in sentinel_hosts},
    )
    observed = {name: result for name, _variables, result in members}
    found = plan_levels(spec, observed)
    next_stages.warnings = [
        warning
        for name, each in spec.deployments.items()
        for warning in describe_unfinished_migration(each, found[name], "no", observed)
    ]
    return found


@pytest.mark.parametrize(
    "target, found, reached",
    [
        # New instances start at the declared stage.
        ("required", ["", ""], "required"),
        ("required", ["off", "off"], "both"),
        ("required", ["both", "both"], "linked"),
        ("required", ["linked", "linked"], "required"),
        ("required", ["required", "required"], "required"),
        ("both", ["off", "off"], "both"),
        ("off", ["required", "required"], "linked"),
        ("off", ["linked", "linked"], "both"),
        ("off", ["both", "both"], "off"),
        # The stage of an interrupted run is completed first.
        ("required", ["off", "both"], "both"),
        ("required", ["both", "linked"], "linked"),
        ("off", ["both", "linked"], "both"),
        # A new member joins.
        ("required", ["linked", ""], "required"),
        # A member that was not observed may be one stage behind.
        ("required", ["both", None], "both"),
        ("off", ["required", None], "required"),
        ("required", ["off", None], "both"),
        ("required", [None, None], "required"),
    ],
)
def test_migration_to_tls_advances_one_step_per_playbook_run(target, found, reached):
    members = [instance(f"redis{number}", tls=target, found=each) for number, each in enumerate(found)]
    assert next_stages(*members) == {"cache": reached}


@pytest.mark.parametrize("target, found, reached", [("required", "both", "required"), ("off", "required", "linked")])
def test_standalone_server_skips_the_replication_step_of_the_migration_to_tls(target, found, reached):
    """Without replication, the stages `linked` and `both` have the same settings."""
    assert next_stages(instance("redis1", tls=target, found=found, mode="standalone")) == {"cache": reached}


def test_migration_to_tls_pauses_until_all_replicas_are_connected():
    members = [instance("redis1", found="linked"), instance("redis2", found="linked", is_linked=False)]
    assert next_stages(*members) == {"cache": "linked"}


@pytest.mark.parametrize(
    "sentinel, reached",
    [
        ({"tls": True, "watches": ["cache"]}, "required"),
        ({"tls": True, "watches": []}, "linked"),
        ({"tls": False, "watches": ["cache"]}, "linked"),
        # The Sentinel was not observed.
        ({}, "required"),
    ],
)
def test_migration_to_tls_pauses_until_sentinel_monitors_over_tls(sentinel, reached):
    monitor = {"primary": "redis1 7379", "replicas": [], "has_quorum": True, "has_credentials": True}
    summary = sentinel and {
        "running": True,
        "tls_port": "27379" if sentinel["tls"] else None,
        "announced": ["", ""],
        "accepts_login": True,
        "monitors": dict.fromkeys(sentinel["watches"], monitor),
    }
    one = instance("redis1", found="linked", sentinel={"summary": summary or None})
    assert next_stages(one, sentinel_hosts=[one]) == {"cache": reached}


def test_instance_whose_inspection_ended_early_may_be_one_level_behind():
    assert next_stages(instance("redis1", found="both"), instance("redis2", found="", health=None)) == {"cache": "both"}


def test_plaintext_port_stays_open_while_clients_use_it():
    one = instance("redis1", found="linked", plaintext_clients=["192.0.2.7"])
    assert next_stages(one, instance("redis2", found="linked")) == {"cache": "linked"}
    assert next_stages.warnings == [Message("TLS_ROLLOUT_LINKED", "cache", "required", "192.0.2.7")]


def test_tls_port_stays_open_while_clients_use_it():
    one = instance("redis1", tls="off", found="both", tls_clients=["192.0.2.7"])
    assert next_stages(one, instance("redis2", tls="off", found="both")) == {"cache": "both"}
    assert next_stages.warnings == [Message("TLS_ROLLOUT_BOTH", "cache", "off", "192.0.2.7")]


def test_deployments_that_share_a_sentinel_migrate_to_tls_together():
    def both(first, second, found):
        one = instance("redis1", tls=first, found=found[0])
        two = instance("redis2", "sessions", tls=second, found=found[1])
        return next_stages(one, two, sentinel_hosts=[one])

    assert both("required", "required", ["both", "off"]) == {"cache": "both", "sessions": "both"}
    assert both("both", "off", ["off", "off"]) == {"cache": "both", "sessions": "off"}
    assert both("off", "both", ["off", "off"]) == {"cache": "off", "sessions": "both"}
    assert both("off", "both", ["linked", "linked"]) == {"cache": "both", "sessions": "both"}


def test_migration_to_tls_counts_as_not_started_if_redis_uses_a_certificate_not_managed_by_the_role():
    settings = {"port": "0", "tls-port": "6380", "tls-replication": "yes", "tls-cert-file": "/etc/ssl/own.crt"}
    assert detect_tls_migration_level(settings) == "off"
    assert detect_tls_migration_level({**settings, "tls-cert-file": f"{tls.DIRECTORY}/cache/redis.crt"}) == "required"


def test_tls_connection_to_loopback_uses_the_ca_of_the_deployment_on_this_machine(tmp_path, monkeypatch):
    """The endpoints file is the same on all machines, and two deployments can use one port on different machines."""
    monkeypatch.setattr(tls, "DIRECTORY", str(tmp_path))
    for name, lines in {"cart": ["127.0.0.1 7379 192.0.2.3"], "queue": ["127.0.0.1 7379 127.0.0.1"]}.items():
        (tmp_path / name).mkdir()
        (tmp_path / name / tls.ENDPOINTS).write_text("# a comment\n" + "\n".join(lines) + "\n")
    assert tls.find_ca_file("127.0.0.1", 7379) == f"{tmp_path}/queue/{tls.CA_FILE}"
    assert tls.find_ca_file("127.0.0.1", 7380) == ""


def test_reports_blocked_tls_port_before_replication_switches_to_it(monkeypatch):
    closed = {("192.0.2.2", "7379")}
    monkeypatch.setattr(checks, "_is_firewalled", lambda address, port: (address, str(port)) in closed)
    nodes = [Node(f"redis{number}", f"192.0.2.{number}", 7379, f"192.0.2.{number} 6379") for number in (1, 2)]
    running = {"port": "6379", "tls-port": "7379", "tls-cert-file": f"{tls.DIRECTORY}/cache/redis.crt"}

    def check(port, settings):
        spec = SimpleNamespace(port=port, deployment=SimpleNamespace(nodes=nodes))
        return checks.check_tls_ports(spec, SimpleNamespace(running=settings))

    assert check(7379, running) == [Message("TLS_PORT_UNREACHABLE", "redis_tls", "192.0.2.2", 7379)]
    # Replication already uses TLS, or is not going to.
    assert check(7379, {**running, "tls-replication": "yes"}) == check(6379, running) == []


@pytest.mark.parametrize(
    "has_certificates, requires_certificates, auth_clients",
    [
        # No host has been observed yet.
        ([None, None], [False, False], "yes"),
        ([True, True], [False, False], "yes"),
        ([True, False], [False, False], "optional"),
        # A host that was not observed may have no certificate.
        ([True, None], [False, False], "optional"),
        ([False, None], [True, False], "yes"),
    ],
)
def test_mtls_is_enforced_only_once_every_machine_has_a_client_certificate(
    has_certificates, requires_certificates, auth_clients
):
    missing = {"client_renewal": {"code": "TLS_CERT_MISSING", "problem": "none is installed"}}
    observed = {
        host: build_observation(
            {"tls": "required", "certificate": {} if has else missing, "requires_client_certificates": requires}
        )
        for host, has, requires in zip("ab", has_certificates, requires_certificates, strict=True)
        if has is not None
    }
    for clients, expected in (("mtls", auth_clients), ("password", "no")):
        spec = build_spec({"a": {}, "b": {}}, redis_tls="required", redis_tls_clients=clients)
        assert plan_client_authentication(spec.deployments["cache"], observed) == expected


def test_tls_state_detection_ignores_the_default_redis_conf_of_the_package():
    """Otherwise a new instance would count as plaintext and go through the staged rollout."""
    spec, settings = SimpleNamespace(conf=SimpleNamespace(path="redis.conf")), {"port": "6379"}
    for text, found in (("# Written by Cistern\nport 6379\n", settings), ("port 6379\n", None)):
        state = SimpleNamespace(get_text={"redis.conf": text}.get, on_disk=settings)
        assert drift._get_settings_if_written_by_cistern(spec, state) == found


def test_reports_certificate_drift_even_if_the_server_is_unreachable(monkeypatch, tmp_path):
    """An expired client certificate can be the reason why the server is unreachable, so it must still be renewed."""

    def refuses(*_arguments, **_options):
        raise Refused("nothing answers")

    monkeypatch.setattr(checks, "check_path_access", lambda spec: [])
    monkeypatch.setattr(drift.persistence, "check_data_left_by_other_flavor", lambda text, unit: [])
    monkeypatch.setattr(drift.observe, "read_instance_state", refuses)
    monkeypatch.setattr(drift.clients, "find_revocations", lambda spec, client: [])
    monkeypatch.setattr(sentinel_drift.observe, "adapt_to_host", lambda spec: spec)
    monkeypatch.setattr(sentinel_drift.observe, "read_sentinel_state", refuses)
    paths = str(tmp_path / "none.crt"), str(tmp_path / "none.key")
    certificate = Certificate(*paths, ca=paths[0], ca_content="another", client=Pair(*paths))
    spec = SimpleNamespace(
        conf=SimpleNamespace(path=str(tmp_path / "redis.conf")),
        conf_text="",
        certificate=certificate,
        unit="redis-server.service",
        baseline=[],
        aliases={},
        template_errors=[],
        source=None,
        deployments=[],
        files=[],
    )
    for found in (drift.detect_instance_drift(spec), sentinel_drift.detect_sentinel_drift(spec)):
        assert found.certificate.renewal == found.certificate.client_renewal == Message("TLS_CERT_MISSING")
        assert found.certificate.is_bundle_current is False
    spec.certificate = None
    assert drift.detect_instance_drift(spec).certificate == CertificateState()


def test_each_host_uses_the_client_certificate_of_the_deployment_that_it_runs_or_monitors():
    def declared(name, tls, clients, nodes):
        node, *sentinels = (Node(host, host, 1) for host in (nodes, "redis1", "witness"))
        return Deployment(name, "sentinel", [node], sentinels, tls=tls, clients=clients, initial_primary=nodes)

    found = {
        "plain": declared("plain", "off", "no", "redis0"),
        "first": declared("first", "required", "no", "redis1"),
        "second": declared("second", "required", "yes", "redis2"),
    }
    # A Sentinel has a certificate for the first TLS deployment that it monitors.
    expected = {"redis0": "", "redis1": "first", "redis2": "second", "witness": "first", "db1": ""}
    for host, name in expected.items():
        assert find_client_certificate(host, found) == (f"/etc/ssl/cistern-redis/{name}/client" if name else "")


@pytest.mark.parametrize(
    ("tags", "server", "sentinel", "is_refused"),
    [
        (["redis_configure"], "TLS_CERT_EXPIRED", "TLS_CERT_EXPIRED", True),
        (["redis_configure", "redis_sentinel"], "TLS_CERT_EXPIRED", "TLS_CERT_EXPIRED", False),
        (["redis_configure"], "TLS_CERT_EXPIRED", None, False),
        (["redis_configure"], None, "TLS_CERT_EXPIRED", False),
        (["redis_configure"], "TLS_CERT_MISSING", "TLS_CERT_MISSING", False),
    ],
)
def test_tags_cannot_renew_the_servers_certificates_without_the_sentinels(tags, server, sentinel, is_refused):
    def describe(code):
        return {"certificate": {"renewal": code and {"code": code, "problem": "renew it"}}}

    hosts = {name: {"ansible_host": f"192.0.2.{number}"} for number, name in enumerate("abc", 1)}
    shared = {"redis_mode": "sentinel", "redis_deployment": "cache"}
    result = redis_specs.check(redis_specs.build_inventory(hosts, hosts, **shared))
    observed = records.dump(redis_specs.build_observation(describe(server), describe(sentinel)))
    registers = dict.fromkeys(hosts, {"__redis_check": result, "__redis_observed": observed})
    inventory = redis_specs.build_inventory(hosts, hosts, registers=registers, **shared)
    found = Check(inventory, Request(machines=True, tags={"redis_install", *tags})).find_problems()
    assert ("TAG_PREREQUISITE_SKIPPED" in [each.code for each in found]) is is_refused
