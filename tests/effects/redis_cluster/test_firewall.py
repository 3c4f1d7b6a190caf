"""The ports of a cluster, tried by those who must come in and by a machine that must not."""

import faults
import instances
import pytest
from waiting import wait_for

TRIAL = "cistern-firewall-trial"
# From a host, each of these ports of an address: is somebody there?
REACHES = """python3 -c '
import socket
for port in {ports}:
    with socket.socket() as link:
        link.settimeout(20)
        print("open" if link.connect_ex(("{address}", port)) == 0 else "closed")
'"""


@pytest.fixture(autouse=True)
def as_the_inventory_says():
    """Each test leaves the rules as they were, and none changes a server."""


@pytest.fixture(scope="module")
def stranger(inventory):
    """A machine that is in no group with servers."""
    return instances.read(inventory, "spare")["feed7"]


@pytest.fixture
def node(everyone):
    return everyone["feed1"]


def reaches(host, node, *more):
    """Return whether a host reaches the port of a node, its bus, and `more` ports."""
    ports = [*node.ports(), *more]
    return [
        answer == "open" for answer in faults.inside(host, REACHES.format(address=node.address, ports=ports)).split()
    ]


def began(node, unit, what):
    """Return when a unit was started or ready last, in microseconds since the machine's kernel was."""
    return int(faults.inside(node, f"systemctl show --value --property {what}TimestampMonotonic {unit}"))


def test_nodes_come_in_and_nobody_else(node, everyone, stranger):
    ssh = 22
    assert reaches(everyone["feed2"], node, ssh) == [True, True, True]
    assert reaches(node, node, ssh) == [True, True, True]
    # this machine is in firewall_allow, and the bus has no password
    assert node.direct().ping()
    assert reaches(stranger, node, ssh) == [False, False, True]


@pytest.mark.parametrize(
    "deed",
    [
        "nft flush ruleset",
        pytest.param("nft add rule inet cistern peers accept", marks=pytest.mark.thorough),
        pytest.param("nft delete table inet cistern", marks=pytest.mark.thorough),
    ],
)
def test_rules_that_somebody_changed_come_back(playbook, node, stranger, deed):
    faults.inside(node, deed)
    again = "let cistern-firewall.service read its files again"
    assert playbook.check(name="firewall").steps("feed1") == [again]
    assert again in playbook.run(name="redis").steps("feed1")
    assert playbook.run(name="firewall").changed == 0
    assert reaches(stranger, node) == [False, False]


def test_rules_outlive_a_reboot_and_the_reload_of_others(node, stranger):
    faults.inside(node, "printf 'flush ruleset\\ntable inet theirs {}\\n' > /etc/nftables.conf")
    for verb in ("restart", "reload", "stop", "start"):
        faults.inside(node, f"systemctl {verb} nftables")
    assert "theirs" in faults.inside(node, "nft list tables")
    assert reaches(stranger, node) == [False, False]
    # else they are there first by luck
    slow = "/etc/systemd/system/cistern-firewall.service.d"
    faults.inside(node, f"mkdir {slow} && printf '[Service]\\nExecStartPre=/bin/sleep 1\\n' > {slow}/slow.conf")
    faults.reboot(node)
    wait_for(lambda: began(node, "cistern-firewall", "ActiveEnter") and began(node, node.unit, "InactiveExit"), 60)
    faults.inside(node, f"rm -r {slow} && systemctl daemon-reload")
    assert began(node, "cistern-firewall", "ActiveEnter") < began(node, node.unit, "InactiveExit")
    assert reaches(stranger, node) == [False, False]
    faults.inside(node, "systemctl stop nftables && systemctl start cistern-firewall")


def test_who_is_connected_is_not_shut_out_unseen(playbook, node):
    # one client that new rules would refuse, and that stays where it is
    client = node.direct()
    assert client.ping()
    run = playbook.run({"firewall_allow": []}, name="firewall", fails=True)
    assert f"10.213.15.1 is connected to port {node.port} now and would be refused" in run.output
    assert run.steps("feed1") == []
    assert node.direct().ping()
    run = playbook.run({"firewall_allow": [], "firewall_strangers": "drop"}, name="firewall")
    # those of the other machines had been loaded, and nobody had confirmed them
    assert run.changed == 3 and client.ping()
    with pytest.raises(instances.redis.ConnectionError):
        node.direct().ping()
    playbook.run(name="firewall")
    assert node.direct().ping()


@pytest.mark.parametrize("reboots", [pytest.param(False, marks=pytest.mark.thorough), True])
def test_rules_that_nobody_confirms_are_undone(playbook, node, stranger, reboots):
    """As a run leaves them that is killed, or cannot connect any more."""
    faults.inside(node, f"sed -i 's/saddr {{ /&{stranger.address}, /' /etc/cistern/firewall.nft")
    faults.inside(node, "systemctl reload cistern-firewall")
    if reboots:
        faults.reboot(node)
        wait_for(lambda: faults.inside(node, "systemctl is-active cistern-firewall || true") == "active", 60)
    assert reaches(stranger, node) == [True, True]
    assert "1min" in faults.inside(node, f"systemctl show --property TimersMonotonic {TRIAL}.timer")
    if reboots:
        # what that timer does then, for which the other one waits
        faults.inside(node, f"systemctl start {TRIAL}.service")
    wait_for(lambda: reaches(stranger, node) == [False, False], 90)
    assert playbook.run(name="firewall").changed == 0


@pytest.mark.thorough
def test_the_first_rules_are_undone_too(playbook, node, stranger):
    faults.inside(node, "rm /var/lib/cistern/firewall.nft; systemctl reload cistern-firewall")
    faults.inside(node, f"systemctl start {TRIAL}.service")
    assert reaches(stranger, node) == [True, True]
    assert "start cistern-firewall.service" in playbook.run(name="firewall").steps("feed1")
    assert playbook.run(name="firewall").changed == 0
    assert reaches(stranger, node) == [False, False]


def test_rules_are_taken_away(playbook, node, stranger):
    before = faults.inside(node, "nft list tables")
    playbook.run({"firewall_enabled": False}, name="firewall")
    assert reaches(stranger, node) == [True, True]
    folders = "/etc/cistern /etc/systemd /usr/local/lib/cistern /var/lib/cistern"
    assert faults.inside(node, f"find {folders} -name '*firewall*'") == ""
    assert playbook.run({"firewall_enabled": False}, name="firewall").changed == 0
    playbook.run(name="redis")
    assert reaches(stranger, node) == [False, False]
    assert faults.inside(node, "nft list tables") == before
