"""The tasks that follow a change of a Citus cluster, through ansible-playbook, with recorded observations."""

import json

import citus_specs
import plays
import pytest
import yaml
from ansible_collections.cistern.core.plugins.module_utils.citus.inspection.spec import GroupMember
from ansible_collections.cistern.core.plugins.module_utils.citus.state import Metadata
from ansible_collections.cistern.core.plugins.module_utils.units.drift import Drift
from instances import ROOT

TASKS = ROOT / "roles/citus/tasks"
VARIABLES = {
    **citus_specs.VARIABLES,
    "ansible_connection": "local",
    "ansible_python_interpreter": "{{ ansible_playbook_python }}",
    "citus_ha": True,
    "citus_etcd_endpoints": ["e1:2379", "e2:2379", "e3:2379"],
    "citus_backup": {"repository": {"path": "/srv/backup"}, "password": "long-enough-for-the-backup"},
}


def observe(number, is_due):
    """The nodes with odd numbers are the primaries."""
    member = GroupMember("primary" if number % 2 else "standby", is_managed=True)
    return citus_specs.dump_observation({"metadata": Metadata(), "member": member}, coverage=Drift(is_due))


def run_task(directory, file, index, due="", options=(), **variables):
    """Run the role's validation and one task, whose included file is in the role. Return the output."""
    hosts = {
        f"db{n}": {"ansible_host": f"192.0.2.{n + 1}", "citus_group": n // 2, "recorded": observe(n, due == f"db{n}")}
        for n in range(4)
    }
    inventory = {
        "all": {"vars": VARIABLES},
        "citus": {"hosts": hosts},
        "citus_coordinator": {"hosts": {"db0": {}, "db1": {}}},
        "app": {"hosts": {"app1": {"ansible_host": "192.0.2.9", "citus_proxy_port": 5432}}},
    }
    task = yaml.safe_load((TASKS / file).read_text())[index]
    include = task["ansible.builtin.include_tasks"]
    include = {"file": include} if isinstance(include, str) else include
    task["ansible.builtin.include_tasks"] = {**include, "file": str(TASKS / include["file"])}
    tasks = [
        {"import_role": {"name": "cistern.core.citus", "tasks_from": "validate", "rolespec_validate": False}},
        {"set_fact": {"__citus_observed": "{{ recorded }}"}},
        yaml.safe_load((TASKS / "inspect.yml").read_text())[-1],
        task,
    ]
    play = {"hosts": "citus", "gather_facts": False, "collections": ["cistern.core"], "vars": variables, "tasks": tasks}
    (directory / "hosts.json").write_text(json.dumps(inventory))
    (directory / "play.yml").write_text(yaml.dump([play]))
    output = plays.Play([f"{directory}/play.yml", "-i", f"{directory}/hosts.json", *options]).communicate(120)[0]
    assert "failed=0" in output and "failed=1" not in output, output
    return output


@pytest.mark.parametrize(("due", "backed_up"), [("db3", ["db1", "db3"]), ("db2", [])])
def test_new_worker_but_not_a_new_standby_causes_a_backup_of_the_primaries(tmp_path, due, backed_up):
    output = run_task(tmp_path, "backups.yml", -1, due, ["--check"])
    assert [f"db{n}" for n in range(4) if f"db{n}: [BACKUP_CREATE]" in output] == backed_up, output
    assert ("db1: [BACKUP_CREATE_RESTORE_POINT]" in output) == bool(backed_up), output


def test_proxies_are_compared_before_pgbouncer_stops_although_a_later_play_updates_them(tmp_path):
    assert "(item=app1)" in run_task(tmp_path, "pgbouncer.yml", 0, __cistern_updates_proxies=True)
