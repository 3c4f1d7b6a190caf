"""Monitoring secrets stay private, and the exporters have minimal privileges."""

import pytest
from leaks import LEAK_SOURCES, count_occurrences

PASSWORDS = "/run/cistern-redis-exporter/passwords.json"
CREDENTIAL = "/run/credentials/prometheus-redis-exporter.service/redis.password"
PASSWORD = "/etc/cistern/cistern-exporter.password"


def test_only_the_exporter_can_read_its_password(machines):
    for machine in machines.values():
        if "redis" not in machine.groups:
            continue
        for user in ("nobody", "redis", "prometheus"):
            for path in (PASSWORD, CREDENTIAL, PASSWORDS):
                assert machine.host.run(f"runuser -u {user} -- cat {path}").stdout == "", (user, path)
        assert machine.run(f"runuser -u cistern-exporter -- cat {PASSWORDS}")
        assert machine.host.run(f"runuser -u cistern-exporter -- cat {PASSWORD}").stdout == ""


def test_other_users_cannot_read_alertmanager_configuration(prometheus_host):
    for user in ("nobody", "ops"):
        assert prometheus_host.host.run(f"runuser -u {user} -- cat /etc/prometheus/alertmanager.yml").stdout == ""


def test_postgresql_exporter_reads_statistics_but_no_data(machines):
    for machine in machines.values():
        if "citus" not in machine.groups:
            continue

        database = machine.vars.get("citus_database", "chat")

        def run_query(user, query, role="cistern-exporter", machine=machine, database=database):
            command = f'psql -XAtq -U {role} -d {database} -c "{query}"'
            return machine.host.run(f"cd /; runuser -u {user} -- {command}")

        assert run_query("cistern-exporter", "SELECT count(*) FROM pg_stat_activity").succeeded
        assert run_query("nobody", "SELECT 1").failed and run_query("prometheus", "SELECT 1").failed
        assert run_query("postgres", "CREATE TABLE IF NOT EXISTS public.seen_by_nobody (a int)", "postgres").succeeded
        for query in (
            "SELECT * FROM public.seen_by_nobody",
            "SELECT rolpassword FROM pg_authid",
            "CREATE TABLE public.a (b int)",
            "ALTER SYSTEM SET log_statement = 'all'",
            "SELECT pg_read_file('/etc/passwd')",
            "DROP TABLE public.seen_by_nobody",
        ):
            assert run_query("cistern-exporter", query).failed, query
        assert run_query("postgres", "DROP TABLE public.seen_by_nobody", "postgres").succeeded


def test_secret_leak_scanner_finds_the_exporter_password_in_its_password_file(machines, secrets):
    machine = machines["redis1"]
    assert count_occurrences(machine, secrets["redis1"]["exporter"], f"cat {PASSWORDS}") == 1


@pytest.mark.parametrize("place", LEAK_SOURCES)
def test_secrets_are_absent_from_the_process_list_the_journal_and_systemd_units(machines, secrets, place):
    for name, machine in machines.items():
        for kind, secret in secrets[name].items():
            assert count_occurrences(machine, secret, LEAK_SOURCES[place]) == 0, (name, kind, place)


def test_secrets_are_absent_from_http_endpoints(machines, secrets):
    all_secrets = {kind + name: secret for name, each in secrets.items() for kind, secret in each.items()}
    for machine in machines.values():
        for unit in machine.units:
            pages = machine.fetch(unit, "/metrics")
            if unit == "prometheus.service":
                pages += machine.fetch(unit, "/api/v1/status/config") + machine.fetch(unit, "/api/v1/targets")
            assert [kind for kind, secret in all_secrets.items() if secret in pages] == [], unit


def test_each_host_has_its_own_root_only_exporter_password(all_instances):
    passwords = {instance.run(f"cat {PASSWORD}") for instance in all_instances.values()}
    assert len(passwords) == len(all_instances) and set(map(len, passwords)) == {64}
    for instance in all_instances.values():
        assert instance.run(f"stat --format '%U:%G %a' {PASSWORD}") == "root:root 600"
        denied = instance.host.run(f"runuser -u nobody -- cat {PASSWORD}; runuser -u redis -- cat {PASSWORD}")
        assert denied.stdout == "" and denied.stderr.count("Permission denied") == 2
