"""The Redis role's README and tasks name the files that the role uses, and pass valid options."""

import re
from pathlib import Path

import local_role
import pytest
import yaml
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis_instance import CONF_TEMPLATE

ROLE = Path(__file__).parents[3] / "roles/redis"


def test_readme_lists_every_template():
    listed = re.findall(r"^\| `(\S+\.j2)` \|", (ROLE / "README.md").read_text("utf-8"), re.MULTILINE)
    assert {ROLE / "templates" / name for name in listed} == {*ROLE.rglob("*.j2")}


def test_configuration_task_renders_the_template_that_the_inspection_compares():
    [task] = yaml.safe_load((ROLE / "tasks/configure.yml").read_bytes())
    assert task["cistern.core.redis_config"]["template"] == CONF_TEMPLATE


@pytest.mark.parametrize("file", ["availability.yml", "operations/remove.yml"])
def test_tasks_omit_the_deployment_of_a_standalone_server(file):
    """ansible-core 2.16 renders None as an empty string, which a dictionary option rejects."""
    server, omit = {"deployment": None}, object()
    variables = {"__redis_server": server, "__redis_removal": {"instance": server}, "omit": omit}
    templates = re.findall(r' deployment: "(.+)"', (ROLE / "tasks" / file).read_text("utf-8"))
    assert {*local_role.evaluate_task_options(dict(enumerate(templates)), variables).values()} == {omit}


def test_includes_name_existing_files():
    pattern = re.compile(r"(?:include|import)_tasks:\s+(?:\{?file: )?([^\s,]+)")
    files = [path.parent / name for path in ROLE.rglob("*.yml") for name in pattern.findall(path.read_text("utf-8"))]
    assert files and [path for path in files if not path.is_file()] == []
