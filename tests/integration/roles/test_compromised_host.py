"""A host that returns forged module results gains nothing on the controller."""

import json

import plays
import pytest
import yaml
from hostile_text import assert_printable
from instances import ROOT
from messages import Message, extract_messages

VARIABLES = {"ansible_connection": "local", "ansible_become": False, "redis_password": "long-enough-for-the-check"}


@pytest.fixture
def run(tmp_path):
    """Return a function that runs a playbook, or a list of tasks, on a host whose modules all return `result`."""

    def run(playbook, result, *options):
        interpreter = tmp_path / "python"
        interpreter.write_text(f"#!/bin/sh\ncat > /dev/null\ncat {tmp_path}/result.json\n")
        interpreter.chmod(0o755)
        (tmp_path / "result.json").write_text(json.dumps(result))
        hosts = {"cache1": {**VARIABLES, "ansible_python_interpreter": str(interpreter)}}
        (tmp_path / "hosts.json").write_text(json.dumps({"redis": {"hosts": hosts}}))
        if isinstance(playbook, list):
            (tmp_path / "play.yml").write_text(yaml.dump([{"hosts": "redis", "tasks": playbook}]))
            playbook = f"{tmp_path}/play.yml"
        return plays.Play([playbook, "-i", f"{tmp_path}/hosts.json", *options]).communicate(120)[0]

    return run


@pytest.mark.parametrize("decoy", [{}, {"ansible_doctor_json": "replaces the value in ansible_facts"}])
def test_facts_cannot_choose_a_path_on_the_controller(run, tmp_path, decoy):
    output = run("playbooks/doctor.yml", {"ansible_facts": {"doctor_json": f"{tmp_path}/marker", **decoy}})
    assert not (tmp_path / "marker").exists()
    assert Message("VAR_SET_BY_HOST", "cache1", "doctor_json") in extract_messages(output), output


def test_results_are_neither_evaluated_nor_sent_to_the_terminal(run, tmp_path):
    text = f"shown\x1b[2J\r\x9b{{{{ lookup('pipe', 'touch {tmp_path}/marker') }}}}"
    result = {"changed": True, "steps": [f"{text}\nforged"], "warnings": [text], "diff": {"before": "", "after": text}}
    task = {"cistern.core.redis_backup": {}, "diff": True, "register": "found"}
    output = run([task, {"fail": {"msg": "{{ found.diff.after }}"}}], result)
    output += run([task], {"failed": True, "msg": text})
    assert output.count("shown") >= 5 and "\nforged" not in output and not (tmp_path / "marker").exists(), output
    assert_printable(output.split("\n"))


def test_restore_contacts_only_members_and_deletes_only_its_own_directory(run, tmp_path):
    (tmp_path / "marker").mkdir()
    restore = dict.fromkeys(("deployment", "unit", "state", "source", "modules", "sentinel_passwords"), "")
    restore |= {"include_patterns": [], "exclude_patterns": []}
    transfer = str(ROOT / "roles/redis/tasks/operations/restore_transfer.yml")
    variables = {"__redis_restore": restore, "__redis_backup": restore, "__redis_restore_listings": {"cache1": []}}
    variables |= {"redis_deployment": "cache", "__redis_password": VARIABLES["redis_password"]}
    tasks = [{"include_tasks": transfer, "vars": variables}]
    facts = {"__redis_transfer_local": {"path": f"{tmp_path}/marker"}}

    # The export fails, because the result lacks the backup's ID.
    output = run(tasks, {"transfer": {"host": "cache1"}, "path": "/var/tmp/a", "ansible_facts": facts})
    assert "failed=1" in output and "Create a temporary file" in output and (tmp_path / "marker").exists(), output

    output = run(tasks, {"transfer": {"host": "localhost"}})
    assert Message("HOST_RESULT_INVALID", "localhost") in extract_messages(output) and "-> localhost" not in output
