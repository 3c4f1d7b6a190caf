"""Every plugin and role is documented in ansible-doc, and filter examples return the documented result."""

import dataclasses
import importlib
import inspect
import json
import os
import re
import subprocess
import sys
from functools import cache
from pathlib import Path

import jinja2.nativetypes
import pytest
from fast_yaml import load_yaml
from messages import extract_codes

ROOT = Path(__file__).resolve().parents[2]
NAME = "ansible_collections.cistern.core.plugins.filter."
FILTERS = {
    name: function
    for path in sorted(ROOT.glob("plugins/filter/*.py"))
    for name, function in importlib.import_module(NAME + path.stem).FilterModule().filters().items()
}
# meta/runtime.yml routes other modules to `plain` and `report`.
ACTIONS = sorted({path.stem for path in ROOT.glob("plugins/action/*.py")} - {"plain", "report"})
NAMES = {
    "module": sorted({*ACTIONS, *(path.stem for path in ROOT.glob("plugins/modules/*.py"))}),
    "filter": sorted(FILTERS),
    "role": sorted(path.parents[1].name for path in ROOT.glob("roles/*/meta/argument_specs.yml")),
    "lookup": ["spec"],
    "callback": sorted(path.stem for path in ROOT.glob("plugins/callback/*.py")),
}
# Actions without a module. Their file in plugins/modules contains only documentation.
CONTROLLER_ACTIONS = [
    name for name in ACTIONS if "AnsibleModule(" not in (ROOT / f"plugins/modules/{name}.py").read_text("utf-8")
]


@cache
def ansible_doc(kind):
    """Return {name: ansible-doc output} for all plugins of a type. Any warning fails the test."""
    command = [Path(sys.executable).with_name("ansible-doc"), "-t", kind, "-j"]
    names = [f"cistern.core.{name}" for name in NAMES[kind]]
    # Ignore Python warnings from libraries that Ansible imports.
    environment = {**os.environ, "PYTHONWARNINGS": "ignore"}
    done = subprocess.run([*command, *names], cwd=ROOT, env=environment, capture_output=True, text=True)
    # ansible-core 2.21 warns about its own internal collection.
    warnings = [text for text in done.stderr.splitlines() if "/ansible/_internal/ansible_collections/" not in text]
    assert (done.returncode, warnings) == (0, [])
    return {name.removeprefix("cistern.core."): each for name, each in json.loads(done.stdout).items()}


@pytest.mark.parametrize("kind", NAMES)
def test_every_plugin_and_role_is_documented(kind):
    assert len(NAMES[kind]) > 0
    assert sorted(ansible_doc(kind)) == NAMES[kind]


def test_filter_documentation_files_match_the_filters():
    assert {path.stem for path in ROOT.glob("plugins/filter/*.yml")} == set(FILTERS)


@pytest.mark.parametrize("kind, name", [(kind, name) for kind in ("module", "filter") for name in NAMES[kind]])
def test_plugin_documentation_has_description_version_and_examples(kind, name):
    each = ansible_doc(kind)[name]
    assert each["doc"]["short_description"] and each["doc"]["description"] and each["doc"]["version_added"]
    tasks = load_yaml(each["examples"])
    assert tasks and all(task["name"] for task in tasks)
    if kind == "module":
        assert all(f"cistern.core.{name}" in task for task in tasks)


@pytest.mark.parametrize("name", NAMES["role"])
def test_every_role_entry_point_is_documented(name):
    spec = load_yaml((ROOT / f"roles/{name}/meta/argument_specs.yml").read_text(encoding="utf-8"))
    entries = ansible_doc("role")[name]["entry_points"]
    assert set(entries) == set(spec["argument_specs"])
    assert all(each["short_description"] and each["description"] for each in entries.values())


def test_entry_points_used_by_playbooks_are_documented():
    texts = "".join(path.read_text(encoding="utf-8") for path in ROOT.glob("playbooks/*.yml"))
    entered = set(re.findall(r"name: (?:cistern\.core\.)?(\w+),?\s+tasks_from: (\w+)", texts))
    assert entered
    assert {(role, entry) for role in NAMES["role"] for entry in ansible_doc("role")[role]["entry_points"]} >= entered


# -- Actions without a module


@pytest.mark.parametrize("name", CONTROLLER_ACTIONS)
def test_action_plugin_reads_exactly_the_options_that_its_documentation_lists(name):
    source = (ROOT / f"plugins/action/{name}.py").read_text(encoding="utf-8")
    taken = set(re.findall(r"\bargs(?:\.get\(|\[)\"(\w+)\"", source))
    # An action may load its arguments into a record, and then replace the fields that are not options.
    if loaded := re.search(r"records\.load\((\w+), (?:self\._task\.)?args\)", source):
        record = getattr(importlib.import_module(f"ansible_collections.cistern.core.plugins.action.{name}"), loaded[1])
        taken |= {field.name for field in dataclasses.fields(record) if f" {field.name}=" not in source}
    assert set(ansible_doc("module")[name]["doc"].get("options", {})) == taken


# -- Filters


@pytest.mark.parametrize("name", FILTERS)
def test_documented_filter_options_match_the_signature(name):
    doc = ansible_doc("filter")[name]["doc"]
    first, *others = inspect.signature(FILTERS[name]).parameters.values()
    assert set(doc["options"]) == {"_input", *[each.name for each in others]}
    assert doc.get("positional", "") == ", ".join(each.name for each in others)
    for key, parameter in {"_input": first, **{each.name: each for each in others}}.items():
        option = doc["options"][key]
        assert option["type"] and option["description"]
        assert ("elements" in option) == (option["type"] == "list")
        assert bool(option.get("required")) == (parameter.default is inspect.Parameter.empty)
        if not option.get("required"):
            assert option.get("default") == parameter.default


@pytest.mark.parametrize("name", FILTERS)
def test_filter_example_returns_the_documented_sample(name):
    each = ansible_doc("filter")[name]
    [task] = load_yaml(each["examples"])
    environment = jinja2.nativetypes.NativeEnvironment(undefined=jinja2.StrictUndefined, autoescape=False)
    environment.filters = {f"cistern.core.{known}": function for known, function in FILTERS.items()}
    message = task["ansible.builtin.debug"]["msg"]
    assert f"| cistern.core.{name}" in message
    returned, documented = environment.from_string(message).render(task.get("vars", {})), each["return"]["_value"]
    assert (extract_codes(returned) or returned) == (extract_codes(documented["sample"]) or documented["sample"])
    assert type(returned).__name__ == documented["type"]
