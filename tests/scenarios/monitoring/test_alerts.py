"""Alerts and cache warming on a live deployment. Warming reads from Citus over TLS with certificate verification."""

import json
import time

import faults
import instances
from certificates import Authority
from load import Load
from messages import Message
from waiting import wait_for


def count_countries(instance):
    return len(list(instance.redis().scan_iter("country:*", count=1000)))


def test_cache_warming_rejects_untrusted_database_certificate(playbook, primary, tmp_path):
    primary.redis().flushall()
    other_ca = tmp_path / "other.crt"
    other_ca.write_text(Authority.unknown().pem())
    database = {"user": "cache_reader", "sslrootcert": str(other_ca)}
    run = playbook.run({"cache_warm_database": database}, name="cache_warm", fails=True)
    assert Message("CACHE_WARM_DATABASE_UNAVAILABLE", "SSL error") in run.messages
    assert count_countries(primary) == 0


def test_cache_warming_loads_rows_from_citus(playbook, primary, country_count):
    run = playbook.run(name="cache_warm")
    assert Message("CACHE_WARM_FAMILY", "country", [country_count, country_count]) in run.steps(primary.name)
    assert json.loads(primary.redis().get("country:c7"))["name"] == "country 7"


def test_primary_failure_sends_alerts_and_warms_the_cache_on_the_new_primary(
    all_instances, primary, prometheus_host, receiver, wait_for_targets, country_count
):
    wait_for_targets()
    replicas = {name: each for name, each in all_instances.items() if each is not primary}
    primary.redis().flushall()
    wait_for(lambda: not any(map(count_countries, replicas.values())), 60)
    load = Load(
        [(each.address, each.sentinel_port) for each in all_instances.values()],
        "cache",
        password=primary.vars["redis_password"],
        sentinel_password=primary.vars["redis_sentinel_password"],
    )
    began = time.monotonic()
    try:
        with load:
            load.wait_steady()
            faults.kill_service(primary, stays_down=True)
            receiver.wait("firing", 120, since=began, alertname="RedisFailover", environment="monitoring")
            load.wait_steady()
        [promoted] = wait_for(lambda: instances.list_primaries(replicas), 90)
        wait_for(lambda: count_countries(promoted) == country_count, 90)
        down = receiver.wait("firing", 180, since=began, alertname="RedisInstanceDown", instance=primary.name)
    finally:
        faults.restart_killed_service(primary)
    receiver.wait("resolved", 120, since=began, alertname="RedisInstanceDown", instance=primary.name)
    assert down["environment"] == "monitoring" and down["severity"] == "warning"
    wait_for(lambda: count_countries(primary) == country_count, 90)
    wait_for(lambda: promoted.redis().set("written-after-recovery", 1, ex=60), 60)
    assert prometheus_host.query("sum(deployment:redis_commands:rate5m{deployment='cache'}) > 1")
    wait_for_targets()
