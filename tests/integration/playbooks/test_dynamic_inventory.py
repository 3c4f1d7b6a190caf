"""The dynamic inventory of docs/integration/own-project.md: a script with its own group names, in any order."""

import json
import re
import subprocess
import sys
from pathlib import Path

from inventory_files import ROOT, Request, render

MACHINES = {
    "role_cache": {"i-0c": {}, "i-0a": {}, "i-0b": {}},
    "role_database": {"i-1b": {"shard": 0}, "i-1a": {"shard": 1}, "i-1c": {"shard": 2}},
    "role_metrics": {"i-2a": {}},
    "role_web": {"i-3b": {}, "i-3a": {}},
}
GROUP_VARIABLES = {
    "all": {"cistern_monitoring": True, "cistern_firewall": True, "redis_password": "not-published-redis"},
    "role_cache": {
        "redis_deployment": "cache",
        "redis_mode": "sentinel",
        "redis_sentinel_password": "of-the-sentinels",
    },
    "citus": {"citus_database": "chat", "citus_user": "chat_app", "citus_password": "not-published-citus"}
    | {"citus_client_networks": ["192.0.2.0/24"]},
    "role_web": {"redis_proxy_listeners": [{"deployment": "cache", "port": 6379}]},
}


def write_inventory(directory: Path, step: int) -> Path:
    """Write the inventory. With the step -1, its script lists the groups and hosts in reverse."""
    hosts = {name: own for members in MACHINES.values() for name, own in members.items()}
    hostvars = {name: {**own, "private_ip": f"192.0.2.{number}"} for number, (name, own) in enumerate(hosts.items(), 1)}
    listing = {group: {"hosts": list(MACHINES[group])[::step]} for group in list(MACHINES)[::step]}
    (directory / "group_vars").mkdir(parents=True)
    script = directory / "10-cloud.py"
    script.write_text(f"#!{sys.executable}\nprint({json.dumps(listing | {'_meta': {'hostvars': hostvars}})!r})\n")
    script.chmod(0o755)
    page = (ROOT / "docs/integration/own-project.md").read_text(encoding="utf-8")
    [documented] = re.findall(r"^# inventory/20-cistern\.yml.*?(?=^```)", page, re.DOTALL | re.MULTILINE)
    (directory / "20-cistern.yml").write_text(documented)
    for group, variables in GROUP_VARIABLES.items():
        (directory / f"group_vars/{group}.json").write_text(json.dumps(variables))
    return directory


def test_included_playbook_accepts_the_constructed_groups(tmp_path: Path) -> None:
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", write_inventory(tmp_path, 1)]
    done = subprocess.run(
        [*command, "cistern.core.validate"], cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True
    )
    assert done.returncode == 0 and "WARNING" not in done.stderr, done.stdout + done.stderr
    assert "deployment cache" in done.stdout and "database chat" in done.stdout and "i-2a" in done.stdout


def test_order_of_the_source_changes_no_file(tmp_path: Path) -> None:
    one, other = render(
        *(Request([str(write_inventory(tmp_path / str(step) / "inventory", step))]) for step in (1, -1))
    )
    assert one["errors"] == [] and one == other
    assert "192.0.2.1:6379" in one["files"]["i-3a /etc/cistern-redis-proxy/haproxy.cfg"]
    assert "192.0.2.4:5432" in one["files"]["i-3a /srv/app/.env"]
