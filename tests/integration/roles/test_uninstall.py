"""Removing a whole deployment, through ansible-playbook. The hosts are unreachable, so only the controller acts."""

import json

import plays
import pytest
import yaml
from instances import ROOT
from messages import Message, extract_messages

# `other` shares the first machine, and Prometheus runs on the third.
HOSTS = {
    "cache1": {"ansible_host": "127.0.9.1", "redis_deployment": "cache"},
    "cache2": {"ansible_host": "127.0.9.2", "redis_deployment": "cache"},
    "other1": {"ansible_host": "127.0.9.1", "redis_deployment": "other", "redis_instance": "b", "redis_port": 6390},
}
VARIABLES = {
    "ansible_port": 1,
    "redis_password": "long-enough-for-the-check",
    "monitoring_address": "192.0.2.{{ ansible_host[-1] }}",
}
INVENTORY = {
    "all": {"vars": {**VARIABLES, "cistern_firewall": True, "cistern_monitoring": True}},
    "redis": {"hosts": {**HOSTS, "spare1": {"ansible_host": "127.0.9.4", "redis_deployment": "spare"}}},
    "monitoring": {"hosts": {"watch1": {"ansible_host": "127.0.9.3"}}},
}


@pytest.fixture
def uninstall(tmp_path):
    """Return a function that uninstalls `cache`, then saves the firewall's ports and Prometheus's targets."""

    def uninstall(*options, **variables):
        show = "{{ {'firewall': __firewall_check.machines, 'targets': __monitoring_check.targets} | to_json }}"
        save = {
            "copy": {"content": show, "dest": f"{tmp_path}/result.json"},
            "delegate_to": "localhost",
            "run_once": True,
            "become": False,
        }
        preflight, _selection, removal, *_rest = yaml.safe_load((ROOT / "playbooks/redis_remove.yml").read_text())
        preflight["ansible.builtin.import_playbook"] = f"{ROOT}/playbooks/plays/preflight.yml"
        playbook = [preflight, {**removal, "tasks": [{"block": removal["tasks"], "always": [save]}]}]
        (tmp_path / "play.json").write_text(json.dumps(playbook))
        (tmp_path / "hosts.json").write_text(json.dumps(INVENTORY))
        variables = {"cistern_target": "cache", "cistern_confirm": "cache", **variables}
        arguments = [f"{tmp_path}/play.json", "-i", f"{tmp_path}/hosts.json", "-e", json.dumps(variables), *options]
        return plays.Play(arguments).communicate(300)[0]

    return uninstall


def test_firewall_rules_and_scrape_targets_omit_the_uninstalled_deployment(uninstall, tmp_path):
    output = uninstall()
    result = json.loads((tmp_path / "result.json").read_text())
    ports = {host: [rule["port"] for rule in each["protected_ports"]] for host, each in result["firewall"].items()}
    assert ports["cache1"] == ports["other1"] == [6390, 7390, 9100, 9121] and ports["cache2"] == []
    targets = {job: [each["labels"]["instance"] for each in entries] for job, entries in result["targets"].items()}
    assert targets == {"node": ["other1", "spare1", "watch1"], "redis": ["other1", "spare1"]}
    # With all of its machines down, the deployment is left alone.
    assert Message("HOST_UNREACHABLE", "cache1", "cistern.core.site") in extract_messages(output), output


@pytest.mark.parametrize(
    ("options", "variables", "code"),
    [
        (["--limit", "cache1"], {}, "REDIS_REMOVAL_PARTIAL"),
        ([], {"firewall_allow": ["nowhere"]}, "FIREWALL_INVALID_NETWORK"),
        ([], {"monitoring_route": {"receiver": "nobody"}}, "MONITORING_RECEIVER_UNKNOWN"),
    ],
)
def test_rejects_bad_input_before_contacting_a_host(uninstall, options, variables, code):
    output = uninstall(*options, **variables)
    assert Message(code) in extract_messages(output) and "UNREACHABLE" not in output, output
