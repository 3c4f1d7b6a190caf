"""The tasks of a Redis upgrade, through ansible-playbook in check mode, with recorded observations of the hosts."""

import json

import plays
import yaml
from instances import ROOT
from messages import Message, extract_messages

FACTS = {
    "memory_mb": 4096,
    "container": True,
    "offered": "",
    "programs": [],
    "packages": {"redis-server": {"version": "5:7.0.15-1", "hold": False}},
}
OBSERVED = {
    "facts": FACTS,
    "instance": {"version": "7.0.15", "restart_risks": [], "differs": False},
    "needs_changes": {"instance": True},
}
VARIABLES = {
    "ansible_connection": "local",
    "ansible_python_interpreter": "{{ ansible_playbook_python }}",
    "redis_password": "long-enough-for-the-check",
    "redis_version": "8.0",
    "redis_backup": {"repository": "/srv/backup/{{ redis_deployment }}", "password": "long-enough-for-the-backup"},
}
HOSTS = {
    name: {"ansible_host": f"127.0.9.{number}", "redis_deployment": name[:-1]}
    for number, name in enumerate(["cache1", "cache2", "feed1"], 1)
}


def load_task(file, index):
    return yaml.safe_load((ROOT / f"roles/redis/tasks/{file}.yml").read_text())[index]


def run_tasks(directory, tasks):
    """Run the role's validation for an upgrade of `cache`, followed by `tasks`. Return the output."""
    validate = {"import_role": {"name": "cistern.core.redis", "tasks_from": "validate", "rolespec_validate": False}}
    play = {
        "hosts": "redis",
        "gather_facts": False,
        "vars": {"__cistern_operation": "redis_upgrade", "cistern_target": "cache"},
        "tasks": [validate, {"set_fact": {"__redis_observed": OBSERVED}}, load_task("inspect", -1), *tasks],
    }
    (directory / "hosts.json").write_text(json.dumps({"redis": {"hosts": HOSTS, "vars": VARIABLES}}))
    (directory / "play.yml").write_text(yaml.dump([play]))
    return plays.Play([f"{directory}/play.yml", "-i", f"{directory}/hosts.json", "--check"]).communicate(120)[0]


def test_upgrade_selects_and_backs_up_only_its_target(tmp_path):
    backup = load_task("prepare", -1)["block"][0]
    backup["ansible.builtin.include_tasks"]["file"] = f"{ROOT}/roles/redis/tasks/operations/backup_now.yml"
    show = {"debug": {"msg": "active={{ __redis_plan.selected.active | join(',') }};"}}
    output = run_tasks(tmp_path, [backup, show])
    assert "active=cache1,cache2;" in output and "failed=1" not in output, output
    assert "cache1: [BACKUP_CREATE]" in output and "feed1: [BACKUP_CREATE]" not in output, output
    pending = [each for each in extract_messages(output) if each == Message("REDIS_UPGRADE_PENDING")]
    assert pending == [Message("REDIS_UPGRADE_PENDING", "cache", "8.0")], output


def test_remaining_host_reports_the_state_of_a_failed_upgrade(tmp_path):
    report = {"block": [load_task("operations/upgrade_failed", -1)], "when": load_task("verify", 1)["when"]}
    output = run_tasks(tmp_path, [report, {"fail": {}, "when": "inventory_hostname == 'cache1'"}, report])
    reports = [each for each in extract_messages(output) if each == Message("REDIS_UPGRADE_INCOMPLETE")]
    assert reports == [Message("REDIS_UPGRADE_INCOMPLETE", ["cache1", "cache2", "7.0.15"])], output
