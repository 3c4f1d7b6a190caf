"""Exporter targets for Redis and Sentinel during a TLS rollout, from the monitoring_check action in a playbook."""

import json
import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
# {deployment: (redis_tls, TLS stage observed in this run, expected URI scheme after the run)}
ROLLOUTS = {
    "unseen": ("required", None, "rediss"),
    "first": ("required", "off", "redis"),
    "second": ("required", "both", "rediss"),
    "there": ("required", "required", "rediss"),
    "back": ("off", "required", "rediss"),
    "nearly": ("off", "linked", "redis"),
}


def inventory():
    children = {}
    for number, (name, (declared, found, _scheme)) in enumerate(ROLLOUTS.items()):
        hosts = {f"{name}{each}": {"ansible_host": f"10.0.{number}.{each}"} for each in (1, 2, 3)}
        variables = {"redis_deployment": name, "redis_tls": declared}
        if found:
            monitor = {"primary": "", "replicas": [], "has_quorum": True, "has_credentials": True}
            summary = {"running": True, "announced": ["", ""], "accepts_login": True, "monitors": {name: monitor}}
            summary["tls_port"] = "27379" if found in ("linked", "required") else None
            instance = {"tls": found, "health": {"instance": [], "deployment": []}}
            variables["reported"] = {"facts": {}, "instance": instance, "sentinel": {"summary": summary}}
        children[name] = {"vars": variables, "hosts": hosts}
    common = {"ansible_connection": "local", "redis_mode": "sentinel", "redis_password": "a-password-of-the-test"}
    common["cistern_monitoring"] = True
    monitoring = {"hosts": {"watch": {"ansible_host": "10.0.9.1"}}}
    return {"all": {"vars": common, "children": {"redis": {"children": children}, "monitoring": monitoring}}}


def test_exporter_uses_the_redis_port_and_url_scheme_that_match_the_current_tls_state(tmp_path):
    (tmp_path / "hosts.json").write_text(json.dumps(inventory()), encoding="utf-8")
    tasks = [
        {
            "ansible.builtin.set_fact": {"__redis_observed": "{{ hostvars[item].reported | default({}) }}"},
            "loop": "{{ groups.redis }}",
            "delegate_to": "{{ item }}",
            "delegate_facts": True,
        },
        {"cistern.core.monitoring_check": {}, "register": "checked"},
        {"ansible.builtin.copy": {"content": "{{ checked.targets | to_json }}", "dest": f"{tmp_path}/targets"}},
    ]
    play = [{"hosts": "watch", "gather_facts": False, "tasks": tasks}]
    (tmp_path / "play.json").write_text(json.dumps(play), encoding="utf-8")
    command = [
        Path(sys.executable).with_name("ansible-playbook"),
        "-i",
        tmp_path / "hosts.json",
        tmp_path / "play.json",
    ]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False, env={**os.environ})
    assert done.returncode == 0, done.stdout + done.stderr
    targets = json.loads((tmp_path / "targets").read_text(encoding="utf-8"))
    found = {
        job: {each["labels"]["instance"][:-1]: each["labels"]["__param_target"] for each in targets[job]}
        for job in ("redis", "sentinel")
    }
    for job, port in (("redis", 6379), ("sentinel", 26379)):
        schemes = {name: uri.split(":")[0] for name, uri in found[job].items()}
        assert schemes == {name: scheme for name, (_declared, _found, scheme) in ROLLOUTS.items()}, job
        assert {
            int(uri.rpartition(":")[2]) - port - 1000 * uri.startswith("rediss") for uri in found[job].values()
        } == {0}
