"""Between the runs that change TLS or mTLS, operations and the doctor use the servers' current settings."""

import pytest
import redis_specs
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.redis import tls
from ansible_collections.cistern.core.plugins.module_utils.redis.tls_state import TlsState, parse_state
from ansible_collections.cistern.core.plugins.plugin_utils.monitoring.spec import read_spec
from ansible_collections.cistern.core.plugins.plugin_utils.redis.check import Check, Request

HOSTS = {name: {"ansible_host": f"192.0.2.{number}"} for number, name in enumerate("abc", 1)}
DOCTOR, BACKUP = Request(is_own_play=False), Request(operation="redis_backup", target="cache")
UPGRADE = Request(operation="redis_upgrade", target="cache", machines=True)


def build_inventory(target, levels, clients=("no",) * 3, hosts=HOSTS, has_keys=False, **variables):
    """A level of None stands for an unreachable host."""
    registers = {
        host: {
            "__redis_tls_state": {"level": level, "clients": each},
            "__redis_observed": records.dump(redis_specs.build_observation({"tls": level, "has_keys": has_keys})),
        }
        for host, level, each in zip(hosts, levels, clients)
        if level is not None
    }
    variables |= {"redis_mode": "sentinel", "redis_tls": target}
    shared = {"redis_sentinel_deployments": ["cache", "sessions"]} if hosts != HOSTS else {}
    sentinels = dict.fromkeys(HOSTS, shared)
    return redis_specs.build_inventory(hosts, sentinels, registers=registers, **variables)


@pytest.mark.parametrize("run", [DOCTOR, BACKUP, UPGRADE], ids=["doctor", "backup", "upgrade"])
@pytest.mark.parametrize(
    "target, found, level, ports",
    [
        ("required", ["off"] * 3, "off", (6379, 26379)),
        ("required", ["both"] * 3, "both", (6379, 26379)),
        ("required", ["linked"] * 3, "linked", (7379, 27379)),
        ("off", ["required"] * 3, "required", (7379, 27379)),
        ("off", ["linked"] * 3, "linked", (7379, 27379)),
        ("off", ["both"] * 3, "both", (6379, 26379)),
        ("required", [None, "both", ""], "both", (6379, 26379)),
        # After an interrupted run, the previous level still applies.
        ("required", ["linked", "both", "linked"], "both", (6379, 26379)),
        ("off", ["both", "linked", "both"], "linked", (7379, 27379)),
        ("required", ["", "", ""], "required", (7379, 27379)),
    ],
)
def test_operation_stays_at_the_level_of_the_servers(run, target, found, level, ports):
    deployment = Check(build_inventory(target, found), run).deployments["cache"]
    assert (deployment.tls, (deployment.nodes[0].port, deployment.sentinels[0].port)) == (level, ports)


def test_routine_run_advances_although_an_earlier_play_has_read_the_state():
    assert Check(build_inventory("required", ["both"] * 3), Request(machines=True)).deployments["cache"].tls == "linked"


@pytest.mark.parametrize(
    "target, found, clients",
    [
        ("mtls", ["no"] * 3, "no"),
        ("mtls", ["optional"] * 3, "optional"),
        ("password", ["yes"] * 3, "yes"),
        ("password", ["yes", "no", "no"], "optional"),
    ],
)
def test_operation_keeps_the_client_authentication_of_the_servers(target, found, clients):
    inventory = build_inventory("required", ["required"] * 3, found, redis_tls_clients=target)
    assert Check(inventory, BACKUP).deployments["cache"].clients == clients


def test_deployment_outside_the_target_stays_at_the_level_of_its_sentinels():
    hosts = {**HOSTS, "d": {"ansible_host": "192.0.2.4", "redis_deployment": "sessions"}}
    deployments = Check(build_inventory("required", ["both"] * 3, hosts=hosts), BACKUP).deployments
    assert deployments["sessions"].sentinels == deployments["cache"].sentinels


@pytest.mark.parametrize(
    "operation, found, is_refused",
    [
        ("redis_upgrade", ["both", "linked", "both"], True),
        ("redis_restart", ["both", "linked", "both"], True),
        ("redis_rotate", ["both", "linked", "both"], True),
        ("redis_upgrade", ["both", None, "both"], False),
        ("redis_backup", ["both", "linked", "both"], False),
        ("redis_switchover", ["both", "linked", "both"], False),
    ],
)
def test_only_operations_that_rewrite_the_configuration_are_refused_after_an_interrupted_run(
    operation, found, is_refused
):
    findings = Check(build_inventory("required", found), Request(operation=operation, target="cache")).find_problems()
    assert ("TLS_MIGRATION_IN_PROGRESS" in [each.code for each in findings]) is is_refused


def test_exporters_that_an_operation_updates_keep_their_ports():
    host = read_spec(build_inventory("required", ["both"] * 3)).hosts[0]
    assert (host.instance.uri.rpartition(":")[2], host.sentinel.rpartition(":")[2]) == ("6379", "26379")


@pytest.mark.parametrize(
    "lines, state",
    [
        ("port 6379", TlsState("off", "no")),
        ('tls-port 7379\ntls-cert-file "{}/a.crt"\ntls-auth-clients optional', TlsState("both", "optional")),
        ("port 6379\ntls-port 7379\ntls-cert-file {}/a.crt\ntls-replication yes", TlsState("linked", "yes")),
        ("port 0\ntls-port 7379\ntls-cert-file {}/a.crt\ntls-auth-clients no", TlsState("required", "no")),
        ("", TlsState("", "no")),
    ],
)
def test_reads_the_state_from_redis_conf(lines, state):
    """CONFIG REWRITE quotes paths, and may omit default values."""
    assert parse_state(lines.format(tls.DIRECTORY)) == state


@pytest.mark.parametrize(
    "target, found, is_refused",
    [
        ("required", ["both"] * 3, True),
        ("off", ["linked"] * 3, True),
        ("required", ["off"] * 3, False),
        ("required", ["linked"] * 3, False),
        ("required", ["linked", "both", "linked"], False),
    ],
)
def test_step_that_sentinel_clients_must_follow_needs_a_confirmation(target, found, is_refused):
    def has_lockout(has_keys=True, **options):
        check = Check(build_inventory(target, found, has_keys=has_keys), Request(machines=True, **options))
        return any(each.code == "ACCESS_IN_USE" for each in check.find_problems())

    assert has_lockout() == is_refused
    assert not has_lockout(confirmed=["cache"]) and not has_lockout(has_keys=False)
