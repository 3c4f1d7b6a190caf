"""The firewall admits cluster nodes and allowed clients, rejects other machines, and reverts unconfirmed rules."""

import faults
import instances
import pytest
import redis
from messages import Message
from waiting import wait_for

UNIT, ROLLBACK_UNIT = "cistern-firewall.service", "cistern-firewall-trial"
FIRST_MACHINE = ["--limit", "feed1"]
SSH_PORT = 22
PORT_SCAN = """python3 -c '
import socket
for port in {ports}:
    with socket.socket() as connection:
        connection.settimeout(20)
        if connection.connect_ex(("{address}", port)) == 0:
            print(port)
'"""


@pytest.fixture(scope="module", autouse=True)
def spread_primaries(playbook, all_instances):
    """A slow reboot causes a failover, which leaves two primaries on one machine until the next run."""
    yield
    if len({primary.address for primary in instances.list_primaries(all_instances)}) < 3:
        playbook.run()


@pytest.fixture
def node(all_instances):
    return all_instances["feed1"]


def open_ports(client, node, *extra_ports):
    """Return the ports of a node to which a client machine can connect."""
    command = PORT_SCAN.format(address=node.address, ports=[*node.ports(), *extra_ports])
    return [int(port) for port in faults.run_on_host(client, command).split()]


def unit_timestamp(node, unit, event):
    return int(faults.run_on_host(node, f"systemctl show --value --property {event}TimestampMonotonic {unit}"))


def allow_without_confirming(client, node):
    """Leave the state of a run that lost its connection after loading new rules."""
    faults.run_on_host(
        node, f"sed -i 's/saddr {{ /&{client.address}, /' /etc/cistern/firewall.nft; systemctl reload {UNIT}"
    )
    assert open_ports(client, node) == node.ports()


@pytest.fixture(scope="module")
def unconfirmed_node(all_instances, spare):
    """A node with unconfirmed rules. Earlier tests request it so that its one-minute timer runs in the meantime."""
    allow_without_confirming(spare, all_instances["feed3"])
    return all_instances["feed3"]


def test_firewall_admits_only_peers_and_allowed_clients(node, all_instances, spare):
    for peer in (node, all_instances["feed2"]):
        assert open_ports(peer, node, SSH_PORT) == [*node.ports(), SSH_PORT]
    assert node.direct().ping(), "the controller is in firewall_allow"
    assert open_ports(spare, node, SSH_PORT) == [SSH_PORT]


def test_run_restores_manually_modified_firewall_rules(playbook, all_instances, spare):
    changes = {
        "feed1": "nft flush ruleset",
        "feed2": "nft add rule inet cistern peers accept",
        "feed3": "nft delete table inet cistern",
    }
    for name, command in changes.items():
        faults.run_on_host(all_instances[name], command)
    check, run = playbook.check(name="firewall"), playbook.run()
    for name in changes:
        assert check.steps(name) == [Message("UNIT_RELOAD", UNIT)]
        assert Message("UNIT_RELOAD", UNIT) in run.steps(name)
        assert open_ports(spare, all_instances[name]) == []


def test_firewall_change_that_would_block_a_connected_client_requires_confirmation(playbook, node):
    client = node.direct(seconds=30)
    assert client.ping()
    run = playbook.run({"firewall_allow": []}, name="firewall", fails=True)
    assert Message("FIREWALL_WOULD_BLOCK_CLIENT", "10.213.15.1", node.port) in run.messages
    assert run.changed == 0
    assert node.direct().ping()
    run = playbook.run({"firewall_allow": [], "firewall_on_blocked_clients": "drop"}, name="firewall")
    assert run.changed == 3 and client.ping()
    with pytest.raises(redis.ConnectionError):
        node.direct().ping()
    playbook.run(name="firewall")
    assert node.direct().ping()


@pytest.mark.usefixtures("unconfirmed_node")
def test_firewall_rules_survive_nftables_restarts_and_a_reboot(node, spare):
    faults.run_on_host(node, "printf 'flush ruleset\\ntable inet unrelated {}\\n' > /etc/nftables.conf")
    faults.run_on_host(node, "systemctl start nftables")
    wait_for(lambda: open_ports(spare, node) == [])
    for operation in ("restart", "reload", "stop", "start"):
        faults.run_on_host(node, f"systemctl {operation} nftables")
    assert "unrelated" in faults.run_on_host(node, "nft list tables")
    assert open_ports(spare, node) == []
    # Without a delay, the firewall could start first by chance.
    drop_ins = f"/etc/systemd/system/{UNIT}.d"
    faults.run_on_host(
        node, f"mkdir {drop_ins}; printf '[Service]\\nExecStartPre=/bin/sleep 1\\n' > {drop_ins}/slow.conf"
    )
    faults.reboot_host(node)
    wait_for(lambda: unit_timestamp(node, UNIT, "ActiveEnter") and node.role(), 120)
    faults.run_on_host(node, f"rm -r {drop_ins} && systemctl daemon-reload")
    assert unit_timestamp(node, UNIT, "ActiveEnter") < unit_timestamp(node, node.unit, "InactiveExit")
    assert open_ports(spare, node) == []
    faults.run_on_host(node, f"systemctl stop nftables && systemctl start {UNIT}")


def test_firewall_rollback_timer_survives_a_reboot(node, spare):
    allow_without_confirming(spare, node)
    faults.reboot_host(node)
    wait_for(lambda: unit_timestamp(node, UNIT, "ActiveEnter") and node.role(), 120)
    assert open_ports(spare, node) == node.ports()
    assert "1min" in faults.run_on_host(node, f"systemctl show --property TimersMonotonic {ROLLBACK_UNIT}.timer")
    faults.run_on_host(node, f"systemctl start {ROLLBACK_UNIT}.service")
    assert open_ports(spare, node) == []


def test_rolling_back_the_first_firewall_installation_reopens_all_ports(playbook, node, spare):
    faults.run_on_host(node, f"rm /var/lib/cistern/firewall.nft; systemctl reload {UNIT}")
    faults.run_on_host(node, f"systemctl start {ROLLBACK_UNIT}.service")
    assert open_ports(spare, node) == node.ports()
    assert Message("UNIT_START", UNIT) in playbook.run(options=FIRST_MACHINE, name="firewall").steps("feed1")
    assert open_ports(spare, node) == []


def test_disabling_the_firewall_removes_its_rules_and_files(playbook, node, spare):
    tables = faults.run_on_host(node, "nft list tables")
    playbook.run({"cistern_firewall": False}, FIRST_MACHINE, name="firewall")
    assert open_ports(spare, node) == node.ports()
    directories = "/etc/cistern /etc/systemd /usr/local/lib/cistern /var/lib/cistern"
    assert faults.run_on_host(node, f"find {directories} -name '*firewall*'") == ""
    playbook.run(options=FIRST_MACHINE, name="firewall")
    assert open_ports(spare, node) == []
    assert faults.run_on_host(node, "nft list tables") == tables


def test_rollback_timer_reverts_unconfirmed_firewall_rules(playbook, unconfirmed_node, spare):
    wait_for(lambda: open_ports(spare, unconfirmed_node) == [], 120)
    assert playbook.run(name="firewall").changed == 0
