"""Citus groups with high availability."""

import pytest
from inventory import read_host_vars

# Prints the HTTP status or "rejected". Arguments: the URL, "yes" to send the node's certificate, and the method.
REQUEST_SCRIPT = """
import http.client, ssl, sys, urllib.parse
url, directory = urllib.parse.urlsplit(sys.argv[1]), "/etc/ssl/cistern-citus/"
context = ssl.create_default_context(cafile=directory + "ca.crt")
context.verify_flags &= ~ssl.VERIFY_X509_STRICT
if sys.argv[2] == "yes":
    context.load_cert_chain(directory + "node.crt", directory + "node.key")
try:
    connection = http.client.HTTPSConnection(url.hostname, url.port, timeout=10, context=context)
    connection.request(sys.argv[3], url.path)
    print(connection.getresponse().status)
except (ssl.SSLError, ConnectionError) as error:
    print("rejected")
    print(error, file=sys.stderr)
"""
pytestmark = pytest.mark.only_if(lambda node: node.has_ha)


@pytest.fixture(scope="session")
def etcd_endpoints(pytestconfig):
    hosts = read_host_vars(pytestconfig.getoption("ansible_inventory"), "citus_etcd", "etcd", ("etcd_",))
    return [format_endpoint(each["etcd_address"], each["etcd_client_port"]) for each in hosts.values()]


@pytest.fixture(scope="session")
def has_anonymous_readers(pytestconfig):
    """Prometheus and the proxies read Patroni's API without a certificate."""
    names = ("cistern_monitoring", "citus_proxy_port")
    hosts = read_host_vars(pytestconfig.getoption("ansible_inventory"), "all", "citus_proxy", names)
    return any(each.get(name) for each in hosts.values() for name in names)


def format_endpoint(address, port):
    return f"[{address}]:{port}" if ":" in address else f"{address}:{port}"


def assert_requires_certificate(node, url):
    results = [node.host.run("python3 -c %s %s %s GET", REQUEST_SCRIPT, url, sends) for sends in ("yes", "no")]
    assert [each.stdout.strip() for each in results] == ["200", "rejected"], (url, [each.stderr for each in results])


def test_each_citus_group_has_exactly_one_primary(node, primaries):
    assert len([each for each in primaries if each.group == node.group]) == 1


def test_standbys_stream_from_the_primary_and_one_is_synchronous(node, cluster, primaries):
    if node not in primaries:
        assert node.rows("SELECT status FROM pg_stat_wal_receiver") == [{"status": "streaming"}]
        return
    standbys = {name for name, each in cluster.items() if each.group == node.group and each is not node}
    rows = node.rows("SELECT application_name, sync_state FROM pg_stat_replication WHERE state = 'streaming'")
    modes = {row["application_name"]: row["sync_state"] for row in rows}
    assert standbys and standbys <= set(modes)
    is_synchronous = node.vars["citus_patroni_config"].get("synchronous_mode", True)
    assert any(modes[name] == "sync" for name in standbys) == is_synchronous, modes


def test_patroni_api_requires_a_client_certificate(node, has_anonymous_readers):
    endpoint = format_endpoint(node.vars["citus_address"], node.vars["citus_patroni_port"])
    # Without a body, this request would start no switchover even if it were allowed.
    change = node.host.run("python3 -c %s %s no POST", REQUEST_SCRIPT, f"https://{endpoint}/switchover")
    assert change.stdout.strip() in ("403", "rejected"), change.stderr
    if not has_anonymous_readers:
        assert_requires_certificate(node, f"https://{endpoint}/cluster")


def test_etcd_requires_a_client_certificate(node, etcd_endpoints):
    endpoints = node.vars["citus_etcd_endpoints"] or etcd_endpoints
    assert endpoints
    for endpoint in endpoints:
        assert_requires_certificate(node, f"https://{endpoint}/version")


def test_only_patroni_can_start_postgresql(node):
    units = [node.unit, node.unit.replace("patroni@", "postgresql@")]
    assert node.host.run(f"systemctl is-enabled {' '.join(units)}").stdout.split() == ["enabled", "masked"]
