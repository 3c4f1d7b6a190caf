"""A live migration from a hand-built server whose certificate is from another CA. This file must run last."""

import shlex
import subprocess
import sys
from pathlib import Path

import external_primary
import faults
import instances
import monitoring
import pytest
import redis
from inventory import read_host_vars
from issued_certificates import create_authority, issue_certificate
from leaks import has_secret
from sentinel_health import is_healthy
from waiting import wait_for

FOLLOWER_REPLICAS = "deployment:redis_follower_replicas:count"


def enable_tls(machine, client, directory):
    (directory / "issued").mkdir()
    create_authority(directory, "foreign")
    issue_certificate(directory, "foreign", f"IP:{machine.address}", host="old")
    for suffix, directive in (("crt", "tls-cert-file"), ("key", "tls-key-file")):
        text = (directory / f"issued/old.{suffix}").read_text()
        machine.run(f"echo {shlex.quote(text)} >/etc/redis/old.{suffix}; chown redis /etc/redis/old.{suffix}")
        client.config_set(directive, f"/etc/redis/old.{suffix}")
    client.config_set("tls-auth-clients", "no")
    client.config_set("tls-port", 6380)


@pytest.fixture
def migration(playbook):
    """Replace the scenario's machines with the new ones of migration.yml, and return a playbook runner for them."""
    inventory = str(Path(playbook.inventory).with_name("migration.yml"))
    subprocess.run([sys.executable, instances.ROOT / "lab/hosts.py", "up", "--inventory", inventory], check=True)
    return type(playbook)(inventory)


def test_follows_across_a_reboot_and_is_promoted_without_loss(migration, tmp_path):
    inventory = migration.inventory
    cache = instances.read_instances(inventory)
    machine = instances.read_instances(inventory, "external")["old"]
    password = machine.vars["redis_password"]
    old = external_primary.install(machine, password)
    enable_tls(machine, old, tmp_path)
    old.set("before", 1)
    ca = (tmp_path / "foreign.crt").read_text()
    variables = {
        "redis_tls": "required",
        "redis_ca_dir": str(tmp_path / "ca"),
        "redis_external_primary": {"host": machine.address, "port": 6380, "password": password, "ca_certificate": ca},
    }
    for each in cache.values():
        each.vars.update(variables)
    first = cache["cache1"]
    options = ["--diff", "-v", "--inventory", str(Path(inventory).with_name("monitored.yml"))]
    prometheus = monitoring.Machine(
        "cache3", read_host_vars(inventory, "redis", "monitoring", ("monitoring_",))["cache3"]
    )
    prometheus.groups["monitoring"] = ["cache3"]

    def run(name, **more):
        result = migration.run(variables | more, options, name=name)
        assert not has_secret(result.output, password)
        return result

    def connect(**options):
        login = first.vars["redis_password"]
        return external_primary.connect(first.address, login, port=first.port, **first.encrypted(), **options)

    assert "REDIS_NOT_INSPECTED" in migration.check(variables, name="redis").output
    assert f"{machine.address}:6380, lag" in run("redis", health_strict=True).output
    assert all(each.direct().exists("before") for each in cache.values())

    # The follower trusts the foreign CA for servers only. The reboot undoes this setting.
    connect().config_set("tls-auth-clients", "optional")
    with pytest.raises(redis.ConnectionError):
        connect(ssl_certfile=tmp_path / "issued/old.crt", ssl_keyfile=tmp_path / "issued/old.key").ping()

    faults.reboot_host(first)
    old.set("rebooted", 1)
    wait_for(lambda: all(each.direct().exists("rebooted") for each in cache.values()), 120)
    assert not run("redis", health_strict=True).changed
    assert "REDIS_SOURCE_FOLLOWED" in run("doctor").output

    run("monitoring")
    wait_for(lambda: prometheus.query(f"{FOLLOWER_REPLICAS} == 2"), 180)
    wait_for(lambda: not prometheus.query('ALERTS{alertname=~"Redis.*", severity="critical"}'), 120)

    with external_primary.MovingWriter(old, connect()) as writer:
        run("redis_promote", cistern_target="cache")
        writer.wait_for_writes("new")
    assert writer.count_lost() == 0
    wait_for(lambda: all(is_healthy(each.sentinel(seconds=10), "cache") for each in cache.values()), 60)
    assert not run("redis", health_strict=True).changed
    wait_for(lambda: prometheus.query(f"deployment:redis_primaries:count == 1 unless {FOLLOWER_REPLICAS}"), 120)
    assert not has_secret(first.run(f"cat {first.conf} /var/log/redis/*.log; journalctl"), password)
