"""Which ports of a machine have doors, and for whom: the action itself, in a playbook."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
FEED, APP, WATCH, SENTINEL = ["192.0.2.1", "192.0.2.2"], "192.0.2.8", "192.0.2.9", "192.0.2.3"
EXPORTERS = {9100: [WATCH], 9121: [WATCH]}


def hosts(*addresses, **more):
    return {f"h{address.rpartition('.')[2]}": {"ansible_host": address, **more} for address in addresses}


@pytest.fixture(scope="module")
def doors(tmp_path_factory):
    """Return {host: {port: addresses that it lets in}}."""
    folder = tmp_path_factory.mktemp("firewall")
    feed = {"redis_deployment": "feed", "redis_mode": "sentinel", "redis_tls": "required"}
    second = {"ansible_host": "192.0.2.5", "redis_deployment": "second", "redis_port": 7379, "redis_instance": "b"}
    children = {
        "redis": {
            "children": {
                "feed": {"vars": feed, "hosts": hosts(*FEED)},
                # on its way back: nobody knows here how far it has come
                "back": {"vars": {"redis_deployment": "back", "redis_tls": "off"}, "hosts": hosts("192.0.2.4")},
                # a port of its own where the other one would speak TLS
                "first": {"vars": {"redis_deployment": "first"}, "hosts": hosts("192.0.2.5")},
                "second": {"hosts": {"second": second}},
            }
        },
        # it has no word of TLS, which its deployment has
        "redis_sentinel": {"hosts": hosts(SENTINEL)},
        "citus_coordinator": {"hosts": hosts("192.0.2.6")},
        "citus": {"children": {"citus_coordinator": {}}},
        "monitoring": {"hosts": hosts(WATCH)},
        "app": {"hosts": hosts(APP)},
    }
    common = {"cistern_firewall": True, "redis_password": "of the test", "citus_password": "of the test"}
    common["cistern_monitoring"] = True
    (folder / "hosts.json").write_text(json.dumps({"all": {"vars": common, "children": children}}), encoding="utf-8")
    tasks = [
        {"cistern.core.firewall_check": {}, "register": "checked"},
        {
            "ansible.builtin.copy": {"content": "{{ checked.machines | to_json }}", "dest": f"{folder}/found"},
            "delegate_to": "localhost",
        },
    ]
    play = [{"hosts": "h1", "gather_facts": False, "tasks": tasks}]
    (folder / "play.json").write_text(json.dumps(play), encoding="utf-8")
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", folder / "hosts.json", folder / "play.json"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    found = json.loads((folder / "found").read_text(encoding="utf-8"))
    return {
        name: {door["port"]: door["networks"].get("ip", []) for door in machine["doors"]}
        for name, machine in found.items()
    }


def test_a_sentinel_of_its_own_speaks_tls_as_its_deployment_does(doors):
    peers = [*FEED, APP]
    assert doors["h3"] == {26379: peers, 27379: peers, **EXPORTERS}


def test_servers_are_guarded_at_both_ports_whatever_they_speak_now(doors):
    assert doors["h4"] == {6379: [APP], 7379: [APP], **EXPORTERS}


def test_ports_are_in_one_order_whatever_tls_has_come_to(doors):
    assert [*doors["h1"]] == [6379, 7379, 9100, 9121] == [*doors["h4"]]


def test_a_port_that_another_server_has_is_that_servers_alone(doors):
    assert doors["h5"] == doors["second"] == {6379: [APP], 7379: [APP], 8379: [APP], **EXPORTERS}


def test_exporters_let_in_those_who_watch(doors):
    assert doors["h6"] == {5432: [], 9100: [WATCH], 9187: [WATCH]}
    # its pages are for people, at monitoring_bind
    assert doors["h9"] == {9100: []}
