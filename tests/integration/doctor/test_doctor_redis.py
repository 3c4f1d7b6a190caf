"""Doctor findings for faults in a real Sentinel deployment. Each test undoes its fault."""

import dataclasses
from urllib.parse import quote

import pytest
import redis
from ansible_collections.cistern.core.plugins.plugin_utils.doctor.variables import load_limits
from local_deployment import Deployment
from local_doctor import LIMITS, diagnose_deployment
from waiting import wait_for

WRONG_PASSWORD = "an-incorrect-password"
BLOCK_FOR_200_MS = """
local function now() local t = redis.call('TIME') return t[1] * 1000 + t[2] / 1000 end
local start = now()
while now() - start < 200 do end
"""


@pytest.fixture(scope="module")
def deployment(module_network):
    deployment = Deployment(module_network, 3, redis_mode="sentinel")
    # A slow test machine must not cause a failover.
    deployment.variables["redis_sentinel_config"] = {"down-after-milliseconds": 60000}
    for number, instance in enumerate(deployment.instances, start=101):
        # The first address replaces 127.0.0.1, which all local hosts share.
        instance.variables["redis_bind"] = [f"{module_network.prefix}.{number}", instance.address]
    return deployment.converge()


@pytest.fixture(autouse=True)
def wait_until_healthy(deployment):
    def is_healthy(sentinel):
        peers = str(sentinel.call("SENTINEL", "SENTINELS", "cache"))
        return peers.count("runid") == 2 and "s_down" not in peers

    primary, *replicas = deployment.instances
    wait_for(lambda: all(replica.is_replica_of(primary) for replica in replicas), 60)
    wait_for(lambda: all(map(is_healthy, deployment.sentinels)), 60)


def write_env_file(deployment, directory, **overrides):
    """Write an application's .env and return the probe's `app` option, which expects the correct values."""
    values = {
        "REDIS_SENTINELS": ",".join(f"{sentinel.address}:{sentinel.port}" for sentinel in deployment.sentinels),
        "REDIS_SENTINEL_MASTER": "cache",
    }
    secrets = {
        "REDIS_PASSWORD": deployment.instances[0].password,
        "REDIS_SENTINEL_PASSWORD": deployment.sentinels[0].passwords[1],
    }
    path = directory / ".env"
    path.write_text("".join(f"{name}={value}\n" for name, value in (values | secrets | overrides).items()))
    path.chmod(0o600)
    return {"path": str(path), "values": values, "secrets": secrets}


@pytest.mark.parametrize(
    ("variable", "value", "finding"),
    [
        ("REDIS_PASSWORD", WRONG_PASSWORD, "ENV_PASSWORD_REFUSED"),
        ("REDIS_SENTINEL_PASSWORD", WRONG_PASSWORD, "ENV_SENTINEL_PASSWORD_REFUSED"),
        ("REDIS_SENTINEL_MASTER", "unknown", "ENV_SENTINEL_MASTER"),
    ],
)
def test_doctor_reports_wrong_value_in_env_file(deployment, tmp_path, variable, value, finding):
    found = diagnose_deployment(
        deployment, write_env_file(deployment, tmp_path, **{variable: value}), hidden=[WRONG_PASSWORD]
    )
    assert found.critical == {(finding, "cache1")}, found.output
    assert ("ENV_DIFFERS", "cache1") in found.of("warning")


def test_doctor_reports_changed_password_and_bind_address(deployment):
    _primary, locked, unbound = deployment.instances
    addresses = unbound.variables["redis_bind"]
    unbound.call("CONFIG SET", "bind", addresses[0])
    locked.call("CONFIG SET", "requirepass", WRONG_PASSWORD)
    try:
        found = diagnose_deployment(deployment, hidden=[WRONG_PASSWORD])
    finally:
        unbound.client(host=addresses[0]).config_set("bind", " ".join(addresses))
        locked.client(password=WRONG_PASSWORD).config_set("requirepass", locked.password)
    assert found.critical == {("REDIS_PASSWORD_REFUSED", locked.name)}
    assert ("REDIS_NOT_LISTENING", unbound.name) in found.of("warning")
    assert ("REDIS_DRIFT", unbound.name) in found.of("note")


def test_doctor_reports_open_and_inconsistent_acl_users_and_denied_requests(deployment):
    replica = deployment.instances[1]
    replica.call("ACL", "SETUSER", "intruder", "on", "nopass", "+ping", "+get")
    try:
        with pytest.raises(redis.exceptions.NoPermissionError):
            replica.client(username="intruder", password="any").flushall()
        with pytest.raises(redis.exceptions.NoPermissionError):
            replica.client(username="intruder", password="any").get("sess:token-of-a-session")
        # A password in place of the user name must not be reported.
        with pytest.raises((redis.AuthenticationError, redis.ResponseError)):
            replica.client(username=WRONG_PASSWORD, password="any").ping()
        found = diagnose_deployment(deployment, hidden=[WRONG_PASSWORD, "token-of-a-session"])
    finally:
        replica.call("ACL", "DELUSER", "intruder")
        replica.call("ACL", "LOG", "RESET")
    assert {("ACL_USER_NOPASS", replica.name), ("ACL_USER_INCONSISTENT", replica.name)} <= found.of("warning")
    assert {host for name, host in found.of("note") if name == "ACL_REQUESTS_DENIED"} == {replica.name}
    assert "flushall by intruder" in found.output and "key by intruder" in found.output


def test_doctor_reports_a_latency_spike_with_the_default_settings(deployment, monkeypatch):
    limits = dataclasses.replace(LIMITS, latency_event_ms=load_limits({}).latency_event_ms)
    monkeypatch.setattr("local_doctor.LIMITS", limits)
    replica = deployment.instances[1]
    replica.call("EVAL", BLOCK_FOR_200_MS, 0)
    found = diagnose_deployment(deployment)
    assert "latency doctor" in found.get_fix("LATENCY_EVENTS", replica.name)


def test_doctor_finds_the_role_of_a_server_for_a_restricted_user_without_causing_denials(deployment, tmp_path):
    replica, path = deployment.instances[1], tmp_path / ".env"
    path.write_text(f"REDIS_URL=redis://app:limited@{replica.address}:{replica.port}/0\n")
    path.chmod(0o600)
    replica.call("ACL", "SETUSER", "app", "on", ">limited", "+@all", "-@dangerous")
    try:
        found = diagnose_deployment(deployment, {"path": str(path), "values": {}, "secrets": {}})
        denied = [each["object"] for each in replica.client().acl_log() if each["username"] == "app"]
    finally:
        replica.call("ACL", "DELUSER", "app")
    assert denied == [] and ("ENV_NOT_PRIMARY", "cache1") in found.critical, found.output


@pytest.mark.parametrize("stale", ["REDIS_URL", "REDIS_PASSWORD"])
def test_doctor_tests_both_copies_of_the_password_and_prints_neither(deployment, tmp_path, stale):
    primary, path = deployment.instances[0], tmp_path / ".env"
    in_url, separate = (WRONG_PASSWORD if key == stale else primary.password for key in ("REDIS_URL", "REDIS_PASSWORD"))
    url = f"redis://default:{quote(in_url, safe='')}@{primary.address}:{primary.port}/0"
    path.write_text(f"REDIS_URL={url}\nREDIS_PASSWORD='{separate}'\n")
    path.chmod(0o600)
    found = diagnose_deployment(deployment, {"path": str(path), "values": {}, "secrets": {}})
    assert ("ENV_PASSWORD_REFUSED", "cache1") in found.critical, found.output
    assert quote(in_url, safe="") not in found.output and separate not in found.output
