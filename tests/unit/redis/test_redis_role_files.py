"""The Redis role's README and tasks name the files that the role uses."""

import re
from pathlib import Path

import yaml
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis_instance import CONF_TEMPLATE

ROLE = Path(__file__).parents[3] / "roles/redis"


def test_readme_lists_every_template():
    listed = re.findall(r"^\| `(\S+\.j2)` \|", (ROLE / "README.md").read_text("utf-8"), re.MULTILINE)
    assert {ROLE / "templates" / name for name in listed} == {*ROLE.rglob("*.j2")}


def test_configuration_task_renders_the_template_that_the_inspection_compares():
    [task] = yaml.safe_load((ROLE / "tasks/configure.yml").read_bytes())
    assert task["cistern.core.redis_config"]["template"] == CONF_TEMPLATE


def test_includes_name_existing_files():
    pattern = re.compile(r"(?:include|import)_tasks:\s+(?:\{?file: )?([^\s,]+)")
    files = [path.parent / name for path in ROLE.rglob("*.yml") for name in pattern.findall(path.read_text("utf-8"))]
    assert files and [path for path in files if not path.is_file()] == []
