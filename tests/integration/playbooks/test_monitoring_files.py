"""The files for an existing Prometheus, written from the operator's project. No host is reachable."""

import json
import os
import subprocess
import sys
from pathlib import Path

from local_services import find_program
from messages import Message, extract_messages

ROOT = Path(__file__).resolve().parents[3]
VARIABLES = {
    "cistern_monitoring": True,
    "monitoring_external_addresses": ["198.51.100.0/24", "2001:db8::1"],
    "monitoring_external_dir": "out",
    "monitoring_environment": "production",
    "redis_password": "a-password-of-the-test",
    "ansible_become": True,
    "ansible_become_user": "nobody",
}
TASKS = [
    {"ansible.builtin.import_role": {"name": "cistern.core.monitoring", "tasks_from": "validate"}},
    {"cistern.core.monitoring_files": {}, "run_once": True},
]


def run(project, *options, count=2, **variables):
    hosts = {f"r{number}": {"ansible_host": f"192.0.2.{number + 1}"} for number in range(count)}
    for path, content in (
        ("inventory/hosts.json", {"redis": {"hosts": hosts, "vars": VARIABLES | variables}}),
        ("plays/play.json", [{"hosts": "redis", "gather_facts": False, "tasks": TASKS}]),
    ):
        (project / path).parent.mkdir(exist_ok=True)
        (project / path).write_text(json.dumps(content))
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", "inventory", "plays/play.json", *options]
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections")}
    done = subprocess.run(command, cwd=project, env=environment, capture_output=True, text=True, check=False)
    return done.stdout + done.stderr


def test_files_follow_the_inventory_and_other_files_are_kept(tmp_path):
    targets = tmp_path / "out/cistern-production/targets/redis.json"
    output = run(tmp_path, "--check", "--diff")
    assert "changed=1" in output and "192.0.2.2:9121" in output, output
    assert VARIABLES["redis_password"] not in output and not (tmp_path / "out").exists()
    run(tmp_path, "--limit", "r1")
    assert len(json.loads(targets.read_text())) == 2 and targets.stat().st_uid == os.getuid()
    assert "ok=2    changed=0" in run(tmp_path)
    targets.with_name("mine.json").write_text("[]")
    run(tmp_path, count=1)
    assert len(json.loads(targets.read_text())) == 1 and targets.with_name("mine.json").exists()


def test_two_environments_fit_into_one_prometheus_and_grafana(tmp_path):
    run(tmp_path)
    run(tmp_path, monitoring_environment="s" * 23)
    jobs = "".join(path.read_text().partition("scrape_configs:")[2] for path in tmp_path.glob("out/*/scrape*"))
    rules = json.dumps([*map(str, tmp_path.glob("out/*/rules.yml"))])
    (tmp_path / "prometheus.yml").write_text(f"rule_files: {rules}\nscrape_configs:\n  - job_name: node{jobs}")
    subprocess.run([find_program("promtool"), "check", "config", tmp_path / "prometheus.yml"], check=True)
    boards = [json.loads(path.read_text()) for path in tmp_path.glob("out/*/dashboards/*")]
    assert len({each["uid"] for each in boards}) == len({each["title"] for each in boards}) == 8
    for board in boards:
        source, *choices = board["templating"]["list"]
        assert len(board["uid"]) <= 40 and source["type"] == "datasource"
        assert {each["datasource"]["uid"] for each in board["panels"] if "targets" in each} == {"${datasource}"}
        assert all(each["query"]["query"].count("cistern_environment") == 1 for each in choices)


def test_reports_all_invalid_settings(tmp_path):
    addresses = ["prometheus.example.com", "198.51.100.1/24"]
    environment = "../{{ inventory_hostname }}"
    output = run(
        tmp_path,
        monitoring_external_addresses=addresses,
        monitoring_external_dir="",
        monitoring_environment=environment,
    )
    for expected in (
        *(Message("VAR_INVALID_NETWORK", each) for each in addresses),
        Message("VAR_MISSING", "monitoring_external_dir"),
        Message("VAR_INVALID_FORMAT", "monitoring_environment"),
        Message("VAR_DIFFERS_BETWEEN_HOSTS", "monitoring_environment"),
    ):
        assert expected in extract_messages(output), output


def test_refuses_unusable_directories(tmp_path):
    own = tmp_path / "out/cistern-production/rules.yml"
    own.parent.mkdir(parents=True)
    own.write_text("mine")
    for directory in ("out", "inventory/out", str(own)):
        output = run(tmp_path, monitoring_external_dir=directory)
        assert Message("MONITORING_DIRECTORY_UNUSABLE") in extract_messages(output), output
    assert own.read_text() == "mine"
