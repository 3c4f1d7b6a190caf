"""The Citus role's README and tasks name the templates that the role uses."""

import re
from pathlib import Path

import citus_specs
import local_role
import pytest
import yaml
from ansible_collections.cistern.core.plugins.plugin_utils.citus.module_args import select_templates

ROLE = Path(__file__).parents[3] / "roles/citus"


@pytest.fixture
def node():
    registers = {"a": {"__citus_check": citus_specs.dump_check([citus_specs.build_member("a", is_coordinator=True)])}}
    hosts = {"a": {**citus_specs.VARIABLES, "citus_ca_dir": "/nonexistent"}}
    variables = local_role.resolve_host_variables("citus", "a", hosts, {"citus": ["a"]}, registers)
    return citus_specs.derive("server", variables)


def test_readme_lists_every_template():
    listed = re.findall(r"^\| `(\S+\.j2)` \|", (ROLE / "README.md").read_text("utf-8"), re.MULTILINE)
    templates = ROLE / "templates"
    assert sorted(listed) == sorted(str(path.relative_to(templates)) for path in templates.rglob("*.j2"))


def test_configuration_task_renders_the_templates_that_the_inspection_compares(node):
    [block] = [task["block"] for task in yaml.safe_load((ROLE / "tasks/configure.yml").read_bytes()) if "block" in task]
    assert select_templates(node, block[0]["cistern.core.citus_server"]["templates"]) == node


def test_templates_argument_selects_the_template_of_one_file(node):
    files = select_templates(node, {"pg_hba.conf": "other.j2"})["files"]
    assert [Path(file["path"]).name for file in files if file["template"] == "other.j2"] == ["pg_hba.conf"]
