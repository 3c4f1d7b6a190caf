"""Every entry point enables pipelining for its own tasks, so that Ansible stores no module arguments on a host."""

from pathlib import Path

import pytest
from fast_yaml import load_yaml

ROOT = Path(__file__).resolve().parents[2]
# The other roles call these entry points, or they contact no host.
INTERNAL = ("certificates", "proxy", "health")
ENTRY_POINTS = [
    spec.parents[1] / f"tasks/{name}.yml"
    for spec in sorted(ROOT.glob("roles/*/meta/argument_specs.yml"))
    for name in load_yaml(spec.read_text(encoding="utf-8"))["argument_specs"]
    if {name, spec.parents[1].name}.isdisjoint(INTERNAL)
]
# These modules upload a file to the SSH user's temporary directory, with or without pipelining.
UPLOADS = {f"ansible.builtin.{name}" for name in ("copy", "template", "script", "unarchive", "assemble")}


def load(path):
    return load_yaml(path.read_text(encoding="utf-8")) or {}


def list_tasks(tasks):
    for task in tasks:
        yield task
        for section in ("block", "rescue", "always"):
            yield from list_tasks(task.get(section, []))


@pytest.mark.parametrize("path", ENTRY_POINTS, ids=lambda path: f"{path.parents[1].name}/{path.stem}")
def test_entry_point_enables_pipelining(path):
    assert [task["name"] for task in load(path) if not task.get("vars", {}).get("ansible_pipelining")] == []


def test_plays_that_inspect_hosts_outside_a_role_enable_pipelining():
    plays = [play for path in ROOT.glob("playbooks/*.yml") for play in load(path)]
    inspecting = [
        play for play in plays if any("cistern.core.observe" in task for task in list_tasks(play.get("tasks", [])))
    ]
    assert inspecting and all(play["vars"].get("ansible_pipelining") for play in inspecting)


def test_roles_export_no_connection_variable_to_the_users_tasks():
    paths = [path for kind in ("vars", "defaults") for path in ROOT.glob(f"roles/*/{kind}/**/*.yml")]
    assert [name for path in paths for name in load(path) if name.startswith("ansible_")] == []


def test_only_data_files_are_uploaded_and_no_task_is_asynchronous():
    paths = ROOT.glob("roles/*/tasks/**/*.yml")
    uploading = {path.name for path in paths for task in list_tasks(load(path)) if task.keys() & {*UPLOADS, "async"}}
    assert uploading == {"data_files.yml", "restore_transfer.yml"}
