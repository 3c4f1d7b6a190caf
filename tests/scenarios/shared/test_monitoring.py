"""Monitoring matches the inventory."""

import re
import ssl
import time

import monitoring
import pytest


def pytest_generate_tests(metafunc):
    for name in {"machine", "prometheus_host"} & set(metafunc.fixturenames):
        found = _machines(metafunc.config)
        chosen = {key: each for key, each in found.items() if name == "machine" or each.runs_prometheus}
        metafunc.parametrize(name, chosen.values(), ids=list(chosen), scope="session")


def _machines(config):
    inventory = config.getoption("ansible_inventory")
    if not inventory:
        raise pytest.UsageError("specify --ansible-inventory=inventories/<environment>")
    if not hasattr(config, "_machines"):
        config._machines = monitoring.read_machines(inventory)
    return config._machines


@pytest.fixture(scope="session")
def machines(pytestconfig):
    return _machines(pytestconfig)


def test_monitoring_units_run_and_start_at_boot(machine):
    for unit in machine.units:
        service = machine.host.service(unit)
        assert service.is_running and service.is_enabled, unit


def test_monitoring_units_wait_for_the_network_at_boot(machine):
    for unit in machine.units:
        for dependency in ("Wants", "After"):
            assert "network-online.target" in machine.run(f"systemctl show --value -p {dependency} {unit}").split()


def test_monitoring_units_listen_only_on_declared_addresses(machine):
    rows = [line.split() for line in machine.run("ss --listening --tcp --udp --numeric --no-header").splitlines()]
    for unit, (address, port) in machine.units.items():
        host = f"[{address}]" if ":" in address else address
        assert {row[4] for row in rows if row[4].endswith(f":{port}")} == {f"{host}:{port}"}, unit
    # Alertmanager's cluster port
    assert not [row for row in rows if row[4].endswith(":9094")]


def test_exporters_allow_only_prometheus_and_local_addresses(machine, machines):
    """Check the unit's properties only: IPAddressDeny= needs kernel support that containers may lack."""
    prometheus_addresses = {
        address for each in machines.values() if each.runs_prometheus for address, _port in [get_first_endpoint(each)]
    } | {each.removesuffix("/32").removesuffix("/128") for each in machine.vars["monitoring_external_addresses"]}
    for unit in machine.units:
        if unit.endswith("-exporter.service"):
            lines = machine.run(f"systemctl show {unit} --property IPAddressDeny,IPAddressAllow").splitlines()
            properties = dict(line.split("=", 1) for line in lines)
            assert set(properties["IPAddressDeny"].split()) == {"0.0.0.0/0", "::/0"}, unit
            allowed = {each.removesuffix("/32").removesuffix("/128") for each in properties["IPAddressAllow"].split()}
            servers = machine.redis_addresses if "redis" in unit else set()
            assert allowed == {"127.0.0.0/8", "::1", get_first_endpoint(machine)[0], *prometheus_addresses, *servers}, (
                unit
            )


def get_first_endpoint(machine):
    return next(iter(machine.units.values()))


def test_monitoring_units_have_low_systemd_exposure_scores(machine):
    for unit in machine.units:
        summary = machine.run(f"systemd-analyze security --no-pager {unit} | tail -1")
        assert float(summary.split("level for ")[1].split(":")[1].split()[0]) < 4, f"{unit}: {summary}"


def test_all_expected_prometheus_targets_are_up(prometheus_host, machines, pytestconfig):
    deadline = time.monotonic() + 60
    while True:
        targets = prometheus_host.targets()
        if set(targets.values()) == {"up"} or time.monotonic() > deadline:
            break
        time.sleep(1)
    proxies = monitoring.list_proxy_targets(pytestconfig.getoption("ansible_inventory"))
    assert set(targets) == monitoring.list_expected_targets(machines, prometheus_host) | proxies
    assert {target: health for target, health in targets.items() if health != "up"} == {}


def test_exporters_can_connect_to_all_servers(prometheus_host):
    for metric in ("redis_up", "pg_up"):
        assert [labels for labels, value in prometheus_host.query(metric) if value != 1] == []


def test_prometheus_retention_matches_the_inventory(prometheus_host):
    flags = prometheus_host.prometheus("status/flags")
    assert parse_days(flags["storage.tsdb.retention.time"]) == parse_days(prometheus_host.vars["monitoring_retention"])


def parse_days(text):
    days = {"y": 365, "w": 7, "d": 1, "h": 1 / 24, "m": 1 / 24 / 60, "s": 1 / 24 / 3600}
    parts = re.findall(r"(\d+)([ywdhms])", text)
    assert parts, text
    return pytest.approx(sum(int(number) * days[unit] for number, unit in parts))


def test_prometheus_rules_are_loaded_and_evaluated(prometheus_host):
    groups = prometheus_host.prometheus("rules")["groups"]
    rules = [rule for group in groups for rule in group["rules"]]
    assert len([rule for rule in rules if rule["type"] == "alerting"]) >= 30
    assert {rule["name"]: rule["lastError"] for rule in rules if rule["health"] == "err"} == {}
    expected = {**monitoring.read_default_thresholds(), **prometheus_host.vars["monitoring_thresholds"]}
    actual = {
        labels["__name__"].removeprefix("cistern:threshold:"): value
        for labels, value in prometheus_host.query('{__name__=~"cistern:threshold:.+"}')
    }
    assert actual == pytest.approx(expected)


def test_watchdog_alert_fires_and_alertmanager_is_connected(prometheus_host):
    # Right after it starts, Prometheus has not yet evaluated its rules.
    deadline = time.monotonic() + 60
    while (
        not prometheus_host.query("ALERTS{alertname='Watchdog', alertstate='firing'}") and time.monotonic() < deadline
    ):
        time.sleep(1)
    assert prometheus_host.query("ALERTS{alertname='Watchdog', alertstate='firing'}")
    assert prometheus_host.prometheus("alertmanagers")["activeAlertmanagers"]


def test_exports_expiry_time_of_each_certificate(machine, prometheus_host):
    redis_certificates = "$(ls /etc/ssl/cistern-redis/*/endpoints | sed 's/endpoints$/*.crt/')"
    paths = machine.host.run(f"ls {redis_certificates} /etc/ssl/cistern-citus/*.crt").stdout.split()
    samples = prometheus_host.query(f"cistern_certificate_expiry_timestamp_seconds{{instance='{machine.name}'}}")
    expiry_dates = [
        machine.run(f"openssl x509 -noout -enddate -in {path}").strip().removeprefix("notAfter=") for path in paths
    ]
    assert {labels["path"]: value for labels, value in samples} == {
        path: ssl.cert_time_to_seconds(expiry) for path, expiry in zip(paths, expiry_dates)
    }


def test_secret_files_are_readable_only_by_their_owners(machine):
    modes = {"/etc/cistern/cistern-exporter.password": "root:root 600", "/etc/prometheus/alertmanager.yml": None}
    if machine.runs_prometheus:
        modes["/etc/prometheus/alertmanager.yml"] = "prometheus:prometheus 600"
    for path, mode in modes.items():
        found = machine.host.run(f"stat --format '%U:%G %a' {path}").stdout.strip()
        assert found in ("", mode), path
