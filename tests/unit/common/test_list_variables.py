"""A string in place of a list of strings."""

import re

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files, validation
from local_role import resolve_host_variables
from messages import Message
from redis_specs import build_instance

LISTS = {
    name: role
    for role in role_files.list_roles()
    if (role_files.ROLES / role / "meta/argument_specs.yml").exists()
    for name, option in role_files.load_role_argument_spec(role).items()
    if option.get("elements") in ("str", "path")
}


@pytest.mark.parametrize(("name", "role"), LISTS.items())
def test_validation_and_models_read_the_same_list(name, role):
    host = resolve_host_variables(role, "a", {"a": {name: "one, two"}})
    assert host.inventory.read("a", role, (name,)).values[name] == ["one", "two"]
    assert host.get_valid(name, role_files.load_role_argument_spec(role)[name]) == ["one", "two"]


def test_splits_addresses_at_spaces_but_not_paths():
    assert build_instance(redis_bind=" 127.0.0.1  -::1\n").bind == ["127.0.0.1", "-::1"]
    option = role_files.load_role_argument_spec("citus")["citus_writable_paths"]
    assert validation.convert_value("/srv/a b", option) == ["/srv/a b"]


@pytest.mark.parametrize("text", ["", " , ", "[127.0.0.1]", ' ["a", "b"]', "{a: b}"])
def test_rejects_an_empty_string_and_unparsed_syntax(text):
    assert build_instance(redis_bind=text).declared.broken == {"redis_bind": Message("VAR_WRONG_TYPE")}


def test_tasks_and_templates_do_not_read_the_unconverted_variables():
    pattern = re.compile(rf"\{{[{{%][^}}]*(?<![.\w])({'|'.join(LISTS)})\b")
    files = [*role_files.ROLES.glob("*/tasks/**/*.yml"), *role_files.ROLES.glob("*/templates/**/*.j2")]
    assert [path for path in files if pattern.search(path.read_text())] == []
