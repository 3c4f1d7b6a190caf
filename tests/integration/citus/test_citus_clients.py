"""The doctor and cache warming find the primary among several coordinator members."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.cache.policy import Warming
from ansible_collections.cistern.core.plugins.module_utils.cache.warm import sources
from ansible_collections.cistern.core.plugins.module_utils.cache.warm.spec import Database
from ansible_collections.cistern.core.plugins.module_utils.doctor import application
from local_standby import run_primary_and_standby

PASSWORD = "secret"
UNREACHABLE = "127.0.0.1:1"


@pytest.fixture(scope="module")
def servers():
    with run_primary_and_standby() as (primary, standby):
        primary.sql("CREATE ROLE app LOGIN PASSWORD %s", [PASSWORD])
        primary.sql("CREATE ROLE reader LOGIN PASSWORD %s", [PASSWORD])
        primary.sql("ALTER ROLE reader SET default_transaction_read_only = on")
        yield primary, standby


def probe(*servers, password=PASSWORD):
    hosts = ",".join(each if isinstance(each, str) else f"{each.address}:{each.port}" for each in servers)
    return application._probe_database(f"postgresql://app:{password}@{hosts}/postgres?target_session_attrs=read-write")


def test_doctor_finds_the_primary_among_the_hosts_of_a_database_url(servers):
    primary, standby = servers
    result = probe(UNREACHABLE, "[::1]:1", standby, primary)
    assert (result.endpoint, result.login) == (f"{primary.address} {primary.port}", "accepted")


def test_doctor_finds_the_primary_among_the_hosts_in_the_parameters_of_a_database_url(servers):
    primary, standby = servers
    options = f"host=%3A%3A1,{standby.address},{primary.address}&port=1,{standby.port},{primary.port}"
    result = application._probe_database(
        f"postgresql://app:{PASSWORD}@/postgres?{options}&target_session_attrs=read-write"
    )
    assert (result.endpoint, result.login) == (f"{primary.address} {primary.port}", "accepted")


def test_doctor_reports_a_wrong_database_password_even_if_another_coordinator_host_is_unreachable(servers):
    assert probe(UNREACHABLE, servers[0], password="wrong").login == "refused"


def test_doctor_reports_a_failed_database_connection_if_only_a_standby_responds(servers):
    assert probe(servers[1], UNREACHABLE).connects is False


def test_cache_warming_connects_to_the_primary_even_if_a_standby_is_listed_first(servers):
    host, port = (",".join(str(getattr(each, key)) for each in reversed(servers)) for key in ("address", "port"))
    database = Database(host, port, "postgres", "reader", "disable", 5, PASSWORD)
    with sources.Query("a:{id}", Warming("SELECT 1 AS id, 1 AS value"), database)._connect_read_only() as connection:
        assert connection.info.host == servers[0].address
