"""The protected ports of each machine and their allowed sources, from the firewall_check action in a playbook."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
FEED, APP, MONITORING, SENTINEL = ["192.0.2.1", "192.0.2.2"], "192.0.2.8", "192.0.2.9", "192.0.2.3"
EXPORTERS = {9100: [MONITORING], 9121: [MONITORING]}


def hosts(*addresses, **more):
    return {f"h{address.rpartition('.')[2]}": {"ansible_host": address, **more} for address in addresses}


@pytest.fixture(scope="module")
def allowed_sources(tmp_path_factory):
    """Return {host: {port: allowed addresses}}."""
    directory = tmp_path_factory.mktemp("firewall")
    feed = {"redis_deployment": "feed", "redis_mode": "sentinel", "redis_tls": "required"}
    second = {"ansible_host": "192.0.2.5", "redis_deployment": "second", "redis_port": 7379, "redis_instance": "b"}
    children = {
        "redis": {
            "children": {
                "feed": {"vars": feed, "hosts": hosts(*FEED)},
                # TLS is being disabled; the current stage is unknown here.
                "back": {"vars": {"redis_deployment": "back", "redis_tls": "off"}, "hosts": hosts("192.0.2.4")},
                # The second instance listens on this one's TLS port.
                "first": {"vars": {"redis_deployment": "first"}, "hosts": hosts("192.0.2.5")},
                "second": {"hosts": {"second": second}},
            }
        },
        # This host does not set redis_tls, but its deployment does.
        "redis_sentinel": {"hosts": hosts(SENTINEL)},
        "citus_coordinator": {"hosts": hosts("192.0.2.6")},
        "citus": {"children": {"citus_coordinator": {}}},
        "monitoring": {"hosts": hosts(MONITORING)},
        "app": {"hosts": hosts(APP)},
    }
    common = {"cistern_firewall": True, "redis_password": "of the test", "citus_password": "of the test"}
    common["cistern_monitoring"] = True
    return compute_allowed_sources(directory, common, children)


def compute_allowed_sources(directory, common, children):
    (directory / "hosts.json").write_text(json.dumps({"all": {"vars": common, "children": children}}), encoding="utf-8")
    tasks = [
        {"cistern.core.firewall_check": {}, "register": "checked"},
        {
            "ansible.builtin.copy": {"content": "{{ checked.machines | to_json }}", "dest": f"{directory}/found"},
            "delegate_to": "localhost",
        },
    ]
    play = [{"hosts": "h1", "gather_facts": False, "tasks": tasks}]
    (directory / "play.json").write_text(json.dumps(play), encoding="utf-8")
    command = [
        Path(sys.executable).with_name("ansible-playbook"),
        "-i",
        directory / "hosts.json",
        directory / "play.json",
    ]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    found = json.loads((directory / "found").read_text(encoding="utf-8"))
    return {
        name: {rule["port"]: rule["networks"].get("ip", []) for rule in machine["protected_ports"]}
        for name, machine in found.items()
    }


def test_sentinel_only_host_has_its_tls_port_protected(allowed_sources):
    peers = [*FEED, APP]
    assert allowed_sources["h3"] == {26379: peers, 27379: peers, **EXPORTERS}


def test_plaintext_and_tls_ports_are_protected_even_with_tls_off(allowed_sources):
    assert allowed_sources["h4"] == {6379: [APP], 7379: [APP], **EXPORTERS}


def test_firewall_port_order_stays_the_same_while_tls_is_being_enabled(allowed_sources):
    assert [*allowed_sources["h1"]] == [6379, 7379, 9100, 9121] == [*allowed_sources["h4"]]


def test_port_in_use_keeps_its_firewall_rule_if_it_equals_the_unused_tls_port_of_another_instance(allowed_sources):
    assert allowed_sources["h5"] == allowed_sources["second"] == {6379: [APP], 7379: [APP], 8379: [APP], **EXPORTERS}


def test_exporter_ports_allow_only_the_monitoring_hosts(allowed_sources):
    assert allowed_sources["h6"] == {5432: [], 9100: [MONITORING], 9187: [MONITORING]}
    # The web interfaces are not filtered; monitoring_bind controls access to them.
    assert allowed_sources["h9"] == {9100: []}


def test_firewall_opens_the_patroni_port_only_to_citus_nodes_and_the_postgresql_port_also_to_standbys(tmp_path):
    common = {"cistern_firewall": True, "citus_ha": True, "citus_patroni_port": 8009, "firewall_allow": [APP]}
    peers = ["192.0.2.2", "192.0.2.3", "192.0.2.4"]
    members = {
        "citus_coordinator": {"hosts": hosts("192.0.2.1", peers[0])},
        "citus_worker": {"hosts": hosts(*peers[1:], citus_group=1)},
    }
    found = compute_allowed_sources(tmp_path, common, {"citus": {"children": members}})
    assert (found["h1"][8009], found["h1"][5432]) == (peers, [*peers, APP])
