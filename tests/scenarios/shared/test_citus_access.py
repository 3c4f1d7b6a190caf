"""Network access to Citus nodes: pg_hba.conf allows the intended clients and rejects all others.

These tests connect through SSH tunnels to get the
required source address, so no password or key is copied to another machine.
"""

import ipaddress
import re
import tempfile

import access_checks
import certificates
import firewall_peers
import psycopg
import pytest

NO_ENTRY = r"no pg_hba\.conf entry"
# When the server rejects a certificate, libpq's error message depends on timing.
CONNECTION_CLOSED = r"server closed the connection unexpectedly|Broken pipe|reset by peer"
# {description: (issuing CA, common name, validity in hours from now)}
CLIENT_CERTIFICATES = {
    "node certificate": ("own", certificates.NODE, (-1, 1)),
    "untrusted certificate": ("unknown", certificates.NODE, (-1, 1)),
    "expired certificate": ("own", certificates.NODE, (-2, -1)),
    "wrong common name": ("own", "someone", (-1, 1)),
}
# Logins from a node's address: {description: (certificate, role, connection options, expected error or None)}
NODE_LOGINS = {
    "superuser": ("node certificate", "postgres", {}, None),
    "application": ("node certificate", "application", {}, None),
    "superuser without a certificate": (None, "postgres", {}, "requires a valid client certificate"),
    "application without a certificate": (None, "application", {}, "requires a valid client certificate"),
    "another CA": ("untrusted certificate", "postgres", {}, f"unknown ca|alert decrypt error|{CONNECTION_CLOSED}"),
    "expired": ("expired certificate", "postgres", {}, f"certificate expired|{CONNECTION_CLOSED}"),
    "another name": ("wrong common name", "postgres", {}, "certificate authentication failed"),
    "application by another name": ("wrong common name", "application", {}, "certificate authentication failed"),
    "without TLS": (None, "postgres", {"sslmode": "disable"}, NO_ENTRY),
    "role without a pg_hba rule": ("node certificate", "cistern-exporter", {}, NO_ENTRY),
    "another database": ("node certificate", "postgres", {"dbname": "postgres"}, NO_ENTRY),
    "replication": ("node certificate", "postgres", {"replication": "true"}, NO_ENTRY),
    "template database": ("node certificate", "postgres", {"dbname": "template1"}, NO_ENTRY),
    "replication without a certificate": (None, "postgres", {"replication": "true"}, NO_ENTRY),
    "replication as the application": ("node certificate", "application", {"replication": "true"}, NO_ENTRY),
}
# The expected errors that differ with high availability, where Patroni and the standbys log in as the superuser.
HA_ERRORS = {
    "another database": None,
    "replication": None,
    "replication without a certificate": "requires a valid client certificate",
}
# Logins from other machines. Only the application may connect, from citus_client_networks and with its password.
CLIENT_LOGINS = {
    "application": (None, "application", {}, None),
    "application with a wrong password": (
        None,
        "application",
        {"password": access_checks.WRONG_PASSWORD},
        "password authentication failed",
    ),
    "application without TLS": (None, "application", {"sslmode": "disable"}, NO_ENTRY),
    "application in another database": (None, "application", {"dbname": "postgres"}, NO_ENTRY),
    "replication": (None, "application", {"replication": "true"}, NO_ENTRY),
    "superuser": (None, "postgres", {}, NO_ENTRY),
    "superuser in another database": (None, "postgres", {"dbname": "postgres"}, NO_ENTRY),
    "superuser with the certificate of a node": ("node certificate", "postgres", {}, NO_ENTRY),
}
# Statements that the application must not be able to run, although it owns the database.
PRIVILEGED_STATEMENTS = (
    "COPY (SELECT 1) TO PROGRAM 'true'",
    "COPY (SELECT 1) TO '/tmp/cistern-probe'",
    "SELECT pg_read_file('/etc/hostname')",
    "SELECT lo_import('/etc/hostname')",
    "SELECT rolpassword FROM pg_authid",
    "SET ROLE postgres",
    "ALTER ROLE CURRENT_USER SUPERUSER",
    "CREATE ROLE cistern_probe",
    "GRANT pg_execute_server_program TO CURRENT_USER",
    "CREATE FUNCTION cistern_probe() RETURNS int LANGUAGE c AS 'citus'",
    "CREATE EXTENSION file_fdw",
)


@pytest.fixture(scope="session")
def machines(pytestconfig):
    if not hasattr(pytestconfig, "_access_machines"):
        pytestconfig._access_machines = access_checks.read_machines(pytestconfig.getoption("ansible_inventory"))
    return pytestconfig._access_machines


@pytest.fixture(scope="session")
def client_certificate(cluster):
    """A function that returns the libpq options for one of CLIENT_CERTIFICATES, or None without the CA's key."""
    with tempfile.TemporaryDirectory(prefix="cistern-probe-") as directory:
        issued = {}

        def issue(node, description):
            ca_dir = node.vars["citus_ca_dir"]
            if (ca_dir, description) not in issued:
                kind, name, (since, until) = CLIENT_CERTIFICATES[description]
                cluster_ca = certificates.Authority.from_directory(ca_dir, node.vars["citus_ca_passphrase"])
                authority = cluster_ca if kind == "own" else certificates.Authority.unknown()
                hours = {"since": since * certificates.HOUR, "until": until * certificates.HOUR}
                issued[ca_dir, description] = authority and authority.certificate_for(
                    f"{directory}/{len(issued)}", name, **hours
                )
            return issued[ca_dir, description]

        yield issue


@pytest.fixture(scope="session")
def tunnels():
    """A function that returns a local port whose connections reach a node from the given machine."""
    opened = {}

    def tunnel(machine, node):
        if (machine.name, node.name) not in opened:
            opened[machine.name, node.name] = access_checks.Tunnel(
                machine, node.vars["citus_address"], node.vars["citus_port"]
            )
        return opened[machine.name, node.name].port

    yield tunnel
    for each in opened.values():
        each.close()


def try_login(node, port, certificate, user, overrides):
    """Try to log in. Return the session's user, "replicates" for a replication connection, or "refused: <error>"."""
    options = {**node.place(), "hostaddr": "127.0.0.1", "port": port, "sslcert": "/nonexistent", **(certificate or {})}
    options["user"] = node.vars["citus_user"] if user == "application" else user
    try:
        with psycopg.connect(**{**options, **overrides}) as connection:
            return (
                "replicates"
                if "replication" in overrides
                else str(connection.execute("SELECT current_user").fetchone()[0])
            )
    except psycopg.OperationalError as error:
        return f"refused: {error}"


def assert_login_outcome(node, description, attempt, outcome):
    _certificate, user, options, expected_error = attempt
    if expected_error is None and "replication" in options:
        assert outcome == "replicates", description
    elif expected_error is None:
        assert outcome == (node.vars["citus_user"] if user == "application" else user), description
    else:
        assert outcome.startswith("refused: ") and re.search(expected_error, outcome), (description, outcome)


def find_custom_rules(node, attempt):
    """Return the citus_hba rules that could allow a login that the role's own rules reject."""
    _certificate, user, _options, _expected_error = attempt
    names = {node.vars["citus_user"] if user == "application" else user, "all"}
    rules = [rule for rule in node.vars["citus_hba"] if rule.get("type", "hostssl") != "local"]
    return [rule for rule in rules if {*rule["user"].split(",")} & names]


@pytest.mark.parametrize("case", NODE_LOGINS)
def test_login_from_the_address_of_a_citus_node_requires_a_node_certificate(
    node, case, machines, client_certificate, tunnels
):
    attempt = NODE_LOGINS[case]
    if node.has_ha and case in HA_ERRORS:
        attempt = (*attempt[:3], HA_ERRORS[case])
    certificate = attempt[0] and client_certificate(node, attempt[0])
    if attempt[0] and not certificate:
        pytest.skip("the key of the CA is not on this machine")
    if attempt[3] and find_custom_rules(node, attempt):
        pytest.skip("citus_hba has a rule for that role")
    [machine] = [each for each in machines.values() if node.name in map(str, each.nodes)]
    assert_login_outcome(
        node, case, attempt, try_login(node, tunnels(machine, node), certificate, attempt[1], attempt[2])
    )


@pytest.mark.parametrize("case", CLIENT_LOGINS)
def test_only_the_application_can_log_in_from_other_machines(node, case, machines, client_certificate, tunnels):
    attempt = CLIENT_LOGINS[case]
    certificate = attempt[0] and client_certificate(node, attempt[0])
    other_machines = [each for each in machines.values() if not each.nodes]
    if not other_machines:
        pytest.skip("every machine is a node")
    if attempt[0] and not certificate:
        pytest.skip("the key of the CA is not on this machine")
    if find_custom_rules(node, attempt):
        pytest.skip("citus_hba has a rule for that role")
    machine = other_machines[0]
    [node_machine] = [each for each in machines.values() if node.name in map(str, each.nodes)]
    if f"the PostgreSQL of {node}" in firewall_peers.find_blocked_ports(node_machine, machine):
        pytest.skip("the firewall blocks this machine; test_access_control.py covers that")
    source_address = machine.probe_results["comes_from"][node.vars["citus_address"]]
    if source_address is None:
        pytest.skip(f"{machine} cannot resolve or reach the address of {node}")
    if attempt[3] != NO_ENTRY and not is_allowed_client(node, source_address):
        attempt = (*attempt[:3], NO_ENTRY)
    assert_login_outcome(
        node, case, attempt, try_login(node, tunnels(machine, node), certificate, attempt[1], attempt[2])
    )


def is_allowed_client(node, address):
    """Return whether an address is in citus_client_networks. Host names in that list are ignored."""
    for network in node.vars["citus_client_networks"]:
        try:
            if ipaddress.ip_address(address) in ipaddress.ip_network(network):
                return True
        except ValueError:
            continue
    return False


@pytest.mark.parametrize("ddl_propagation", ["on", "off"])
def test_application_cannot_run_privileged_statements(node, ddl_propagation):
    """On a worker, Citus rejects some DDL before PostgreSQL checks privileges.

    Any user can bypass that by disabling DDL propagation. Every statement must then fail the privilege check.
    """
    if not node.is_primary():
        pytest.skip("a standby has the privileges of its primary, and rejects writes before it checks them")
    citus_may_reject = ddl_propagation == "on" and not node.coordinates
    with node.connect() as connection:
        connection.execute(f"SET citus.enable_ddl_propagation = {ddl_propagation}")
        for statement in PRIVILEGED_STATEMENTS:
            with pytest.raises(psycopg.Error) as denied, connection.transaction(force_rollback=True):
                connection.execute(statement)
            if not (citus_may_reject and denied.value.diag.message_primary == "operation is not allowed on this node"):
                assert isinstance(denied.value, psycopg.errors.InsufficientPrivilege), (statement, denied.value)


def test_rejected_logins_are_logged(node):
    """This test depends on the rejected attempts of the previous tests."""
    log, reasons = node.read_log(2000), [NO_ENTRY, "password authentication failed", "certificate verify failed"]
    for reason in [*reasons, "[Mm]ust be .*superuser"] if node.is_primary() else reasons:
        assert re.search(reason, log), reason
