"""Access control: files, ports, ACL users and unit sandboxes allow the intended clients and reject all others.

These tests only open connections and files.
"""

import re

import access_checks
import firewall_peers
import pytest
from leaks import has_secret

# Before Redis 6.2, Sentinel has no ACL users and rejects AUTH with a user name.
NO_USERS = "-ERR wrong number of arguments for 'auth'"
REJECTION_PATTERN = rf"-NOAUTH|-WRONGPASS|-NOPERM|-DENIED|-ERR operation not permitted|closed: |{NO_USERS}"


def pytest_generate_tests(metafunc):
    if "machine" in metafunc.fixturenames:
        inventory = metafunc.config.getoption("ansible_inventory")
        if not inventory:
            raise pytest.UsageError("specify --ansible-inventory=inventories/<environment>")
        if not hasattr(metafunc.config, "_access_machines"):
            metafunc.config._access_machines = access_checks.read_machines(inventory)
        found = metafunc.config._access_machines
        metafunc.parametrize("machine", found.values(), ids=list(found), scope="session")


# -- Files


def test_files_are_accessible_only_to_intended_users(machine):
    paths, access_by_user = machine.probe_results["paths"], machine.probe_results["files"]
    assert "nobody" in access_by_user
    violations = []
    for path, number in paths.items():
        pattern, readers, writers = machine.files[number]
        for user, opened in access_by_user.items():
            is_allowed = {"r": readers is None or user in readers, "w": user in writers}
            violations += [(user, mode, path) for mode in opened[path] if not is_allowed[mode]]
            # Require read access only for exact paths: root may have created other files that match a wildcard.
            must_read = "*" not in pattern and user in (readers or ())
            violations += [(user, "cannot read", path)] if must_read and "r" not in opened[path] else []
    assert violations == []


# -- Ports


def test_services_listen_only_on_declared_addresses(machine):
    managed = re.compile(r"redis|postgres|prometheus|alertmanager")
    listeners = {
        (program, address)
        for program, address in map(tuple, machine.probe_results["listening"])
        if managed.match(program)
    }
    assert {address for _program, address in listeners} <= machine.listen_addresses, listeners


@pytest.mark.only_if(lambda machine: machine.untrusted_machine)
def test_remote_commands_require_the_password(machine):
    results = machine.untrusted_machine.probe_results["asked"]
    for name, (_address, _port, commands) in machine.remote_probes.items():
        if commands:
            replies = results[name]
            assert len(replies) in (1, len(commands))
            assert [each for each in replies if not re.match(REJECTION_PATTERN, each)] == [], name


@pytest.mark.only_if(lambda machine: firewall_peers.list_protected_ports(machine))
def test_firewall_has_an_intact_rule_for_each_protected_port(machine):
    ports = firewall_peers.list_protected_ports(machine)
    machine.host.check_output("python3 /usr/local/lib/cistern/firewall.py intact")
    rules = machine.host.check_output("nft list table inet cistern")
    assert [port for port in ports if f"tcp dport {port} counter" not in rules] == []


@pytest.mark.only_if(
    lambda machine: machine.untrusted_machine and firewall_peers.find_blocked_ports(machine, machine.untrusted_machine)
)
def test_firewall_blocks_untrusted_machine(machine):
    closed = firewall_peers.find_blocked_ports(machine, machine.untrusted_machine)
    results = machine.untrusted_machine.probe_results["asked"]
    assert {name: results[name] for name in closed if not results[name][0].startswith("closed: ")} == {}


@pytest.mark.only_if(
    lambda machine: (
        machine.monitored
        and machine.untrusted_machine
        and not machine.untrusted_machine.runs_prometheus
        and not firewall_peers.is_external_prometheus(machine, machine.untrusted_machine)
    )
)
def test_exporters_reject_machines_other_than_prometheus(machine):
    """IPAddressDeny= needs kernel support that containers may lack."""
    if machine.is_container:
        pytest.skip("systemd cannot filter packets in a container")
    results = machine.untrusted_machine.probe_results["asked"]
    for name, (_address, _port, commands) in machine.remote_probes.items():
        if not commands:
            assert results[name][0].startswith("closed: "), name


# -- The collection's ACL users


def test_service_acl_users_can_run_only_their_required_redis_commands(machine):
    for name, replies in machine.probe_results["local"].items():
        user, _address, _port, commands = machine.local_probes[name]
        if replies[0].startswith(NO_USERS):
            continue
        if replies[0].startswith("-WRONGPASS") and not (user == "cistern-exporter" and machine.monitored):
            continue  # The password file is shared by all servers on the machine, but this server has no such user.
        assert len(replies) == len(commands) + 1, (name, replies)
        reply_by_command = dict(zip(map(" ".join, [["AUTH"], *commands]), replies, strict=True))
        forbidden = {
            command
            for command in reply_by_command
            if command.split()[0] in access_checks.FORBIDDEN or command in access_checks.FORBIDDEN
        }
        assert reply_by_command["AUTH"] == "+OK", name
        accepted = {command for command, reply in reply_by_command.items() if not re.match(REJECTION_PATTERN, reply)}
        assert accepted == set(reply_by_command) - forbidden, name


def test_acl_users_have_passwords_and_service_users_have_minimal_permissions(instance):
    client = instance.redis()
    lines = [line.split() for line in client.execute_command("ACL", "LIST")]
    assert [words[1] for words in lines if "on" in words and "nopass" in words] == []
    if [int(part) for part in client.info("server")["redis_version"].split(".")[:1]] < [7]:
        pytest.skip("this server has no ACL DRYRUN")
    required = {**access_checks.REQUIRED_COMMANDS, **access_checks.REPLICATION_COMMANDS}
    for user in {words[1] for words in lines} & set(required):
        for words in required[user]:
            assert client.execute_command("ACL", "DRYRUN", user, *words) == "OK", (user, words)
        for words in access_checks.DANGEROUS:
            reply = client.execute_command("ACL", "DRYRUN", user, *words)
            allowed = user == "cistern-warm" and reply == "OK" and words[0] in ("SET", "GET", "DEL")
            allowed = allowed or (user in access_checks.KEY_READERS and words[0] == "GET")
            assert reply != "OK" or allowed, (user, words)


# -- Units


NODE_EXPORTER = "prometheus-node-exporter.service"
USERS = {
    "prometheus-redis-exporter.service": "cistern-exporter",
    "prometheus-postgres-exporter.service": "cistern-exporter",
    "prometheus": "prometheus",
    "cistern-cache-metrics": "cistern-report",
    "cistern-cache": "cistern-warm",
    "cistern-certificates": "cistern-exporter",
    "cistern-redis-backup": "cistern-backup",
    "redis": "redis",
    "valkey": "valkey",
}
# The restrictions that systemd-analyze must report for each of the collection's units.
SANDBOX_OPTIONS = {
    "AmbientCapabilities=",
    "CapabilityBoundingSet=~CAP_SYS_ADMIN",
    "LockPersonality=",
    "MemoryDenyWriteExecute=",
    "NoNewPrivileges=",
    "PrivateDevices=",
    "PrivateTmp=",
    "ProtectClock=",
    "ProtectControlGroups=",
    "ProtectHome=",
    "ProtectHostname=",
    "ProtectKernelLogs=",
    "ProtectKernelModules=",
    "ProtectKernelTunables=",
    "ProtectSystem=",
    "RestrictAddressFamilies=~AF_PACKET",
    "RestrictNamespaces=~user",
    "RestrictRealtime=",
    "RestrictSUIDSGID=",
    "SystemCallArchitectures=",
    "SystemCallFilter=~@mount",
    "User=/DynamicUser=",
}
# The node exporter needs access to all file systems and to the clock.
NODE_EXPORTER_EXCEPTIONS = {"PrivateDevices=", "PrivateTmp=", "ProtectClock=", "ProtectHome="}


def test_services_have_expected_users_and_sandbox_options(machine):
    for unit, status in machine.probe_results["units"].items():
        # The longest matching prefix determines the user.
        [*_others, prefix] = sorted((name for name in USERS if unit.startswith(name)), key=len)
        assert status["properties"]["User"] == USERS[prefix], unit
        if not unit.startswith(("redis", "valkey")):  # Redis uses the packaged sandbox; test_redis.py checks its score.
            exceptions = NODE_EXPORTER_EXCEPTIONS if unit == NODE_EXPORTER else set()
            assert SANDBOX_OPTIONS - exceptions - set(status["closed"]) == set(), unit


def test_running_services_are_unprivileged_and_cannot_write_system_directories(machine):
    """Check the kernel's view of each process. In containers that may not mount, check the unit's properties."""
    for unit, status in machine.probe_results["units"].items():
        if unit.startswith("cistern-") and "user" not in status:
            continue  # A periodic job that is not running.
        assert status.get("user", "root") != "root", f"{unit} is not running, or runs as root"
        assert not status["gains"], unit
        if unit.startswith(("redis", "valkey")):
            # Packaged sandboxes differ, but none allows writes to system directories.
            assert status["sees_all"] or status["writes"] == [], (unit, status)
            continue
        assert not status["any_call"] and status["may"] == 0, (unit, status)
        properties = status["properties"]
        protect_home = "read-only" if unit == NODE_EXPORTER else "yes"
        assert (properties["ProtectSystem"], properties["ProtectHome"]) == ("strict", protect_home), unit
        if status["sees_all"]:
            assert machine.is_container, f"{unit} has no private mount namespace"
        else:
            assert status["writes"] == [] and status["sees_home"] == (protect_home == "read-only"), (unit, status)


def test_services_have_expected_restart_policies_and_timeouts(machine):
    for unit, status in machine.probe_results["units"].items():
        properties = status["properties"]
        if unit.startswith("prometheus"):
            assert properties["Restart"] == "on-failure", unit
        if unit == "prometheus.service":
            assert properties["TimeoutStartUSec"] == "15min", "Prometheus replays its WAL before it becomes ready"
        if unit.startswith("cistern-cache-metrics"):
            assert properties["TimeoutStartUSec"] == "infinity", "a rate-limited scan has no maximum duration"
        if unit.startswith("cistern-cache-watch"):
            assert properties["Restart"] == "always", unit
    assert set(machine.probe_results["timers"].values()) <= {"active"}, machine.probe_results["timers"]


# -- HTTP endpoints


def test_http_endpoints_expose_no_secrets(machine):
    for url, text in machine.probe_results["pages"].items():
        assert text, url
        exposed = [name for name, secret in machine.secrets.items() if has_secret(text, secret)]
        assert exposed == [], url


# -- PostgreSQL's Unix socket

LOGIN_ERRORS = {
    None: r"no password supplied|no pg_hba\.conf entry",
    access_checks.WRONG_PASSWORD: r"password authentication failed|no pg_hba\.conf entry",
}


@pytest.mark.only_if(lambda machine: machine.nodes)
def test_postgresql_socket_rejects_other_system_users(machine):
    custom_rule_users = {
        rule["user"] for node in machine.nodes for rule in node.vars["citus_hba"] if rule.get("type") == "local"
    }
    for name, output in machine.probe_results["psql"].items():
        attempt = machine.psql[name]
        if {attempt["role"], "all"} & custom_rule_users:
            continue
        if attempt["user"] == attempt["role"] and attempt["role"] in machine.peer_auth_roles:
            assert output == "1", name
        elif attempt["role"] in (node.vars["citus_user"] for node in machine.nodes):
            assert re.search(LOGIN_ERRORS[attempt["password"]], output), (name, output)
        else:
            assert re.search(r"Peer authentication failed|no pg_hba\.conf entry", output), (name, output)
