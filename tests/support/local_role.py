"""Run the roles' models and templates with plain Jinja, so that tests use the roles' own module arguments.

Ansible's templar needs the collection loader, which cannot share a process with the tests' direct imports.
"""

import functools
import importlib
import re

import jinja2
import jinja2.meta
from ansible.errors import AnsibleError
from ansible.plugins.filter import core as core_filters
from ansible.plugins.filter import mathstuff
from ansible.plugins.test import core as core_tests
from ansible_collections.cistern.core.plugins.plugin_utils.ansible_compat import is_trusted_as_template
from ansible_collections.cistern.core.plugins.plugin_utils.common import hostvars, role_files
from local_host import PLUGINS

ROOT = role_files.ROLES.parent
SINGLE_EXPRESSION = re.compile(r"\{\{((?:(?!\{\{).)*)\}\}", re.DOTALL)


class _Undefined(jinja2.ChainableUndefined, jinja2.StrictUndefined):
    """As in Ansible, `missing.key | default(...)` works and any other use fails."""


@functools.cache
def _create_jinja_environment(role):
    loader = jinja2.FileSystemLoader([ROOT / "roles" / role / "templates", ROOT / "templates"])
    environment = jinja2.Environment(loader=loader, undefined=_Undefined, trim_blocks=True, keep_trailing_newline=True)
    filters = core_filters.FilterModule().filters() | mathstuff.FilterModule().filters() | environment.filters
    for path in (ROOT / "plugins/filter").glob("*.py"):
        module = importlib.import_module(f"{PLUGINS}.filter.{path.stem}")
        filters |= {f"cistern.core.{name}": function for name, function in module.FilterModule().filters().items()}
    for name in ("map", "select", "selectattr", "reject", "rejectattr", "unique"):
        filters[name] = _wrap_to_return_list(filters[name])
    environment.filters = filters
    environment.tests = core_tests.TestModule().tests() | environment.tests
    return environment


def _wrap_to_return_list(function):
    return functools.wraps(function)(lambda *args, **kwargs: list(function(*args, **kwargs)))


@functools.cache
def _compile_template(role, text):
    """Return a function that evaluates a template, and the names of the variables it uses."""
    if text.startswith("{{"):
        text = text.replace("\\", "\\\\")  # Ansible takes backslashes in expressions literally.
    environment, expression = _create_jinja_environment(role), SINGLE_EXPRESSION.fullmatch(text)
    names = jinja2.meta.find_undeclared_variables(environment.parse(text))
    if expression:
        return environment.compile_expression(expression[1], undefined_to_none=False), names
    return environment.from_string(text).render, names


class PlainSource:
    """A replacement for ansible_compat.TaskVariableSource. See resolve_host_variables()."""

    strategy = "linear"

    def __init__(self, host, hosts, groups, registers, play):
        self._hosts, self._registers = hosts, registers
        self._magic = {"groups": {"all": list(hosts), **groups}, "hostvars": hosts, "playbook_dir": "/srv/project"}
        self._play = {f"ansible_play_{name}": list(hosts) for name in ("hosts", "hosts_all", "batch")}
        self._play |= {"ansible_check_mode": False, "ansible_run_tags": ["all"], "ansible_skip_tags": [], **play}
        self.current = self.get_task_variables(host)

    def list_play_pattern_hosts(self):
        return self._play["ansible_play_hosts_all"]

    def get_task_variables(self, name):
        return self.get_inventory_variables(name) | self._play

    def get_inventory_variables(self, name):
        return {**self._hosts[name], **self.get_registered_variables(name), **self._magic, "inventory_hostname": name}

    def iter_inventory_definitions(self, names):
        return iter(())

    def get_registered_variables(self, name):
        return self._registers.get(name, {})

    def read_file(self, path):
        if not (ROOT / path).is_file():
            raise AnsibleError(f"File not found: {path}")
        return (ROOT / path).read_text().rstrip()

    def create_template_evaluator(self, variables):
        def evaluate(value):
            if isinstance(value, list):
                return [evaluate(item) for item in value]
            if not is_trusted_as_template(value):
                return value
            function, names = _compile_template("redis", str(value))
            try:
                result = function({name: evaluate(variables[name]) for name in names if name in variables})
                return str(result) if isinstance(result, jinja2.Undefined) else result
            except (jinja2.TemplateError, TypeError) as error:
                raise AnsibleError(str(error)) from error

        return evaluate


def resolve_host_variables(role, host, hosts, groups=None, registers=None, **play):
    """Return the HostVariables that a role's model receives on `host`.

    `hosts` is {name: literal inventory variables}, `groups` is {name: hosts}, `registers` is {host: {name: result}},
    and `play` contains play variables and overrides of `ansible_play_hosts` and similar.
    """
    source = PlainSource(host, hosts, groups or {}, registers or {}, play)
    return hostvars.Inventory(source, role)[host]


def evaluate_task_options(options, variables):
    """Evaluate the options of a task."""
    compiled = {option: _compile_template("redis", text) for option, text in options.items()}
    return {
        option: function({name: variables[name] for name in names if name in variables})
        for option, (function, names) in compiled.items()
    }


def render_file(role, variables, file):
    """Return one of a model's files with `content` instead of `template`, `vars` and `source`."""
    file = dict(file)
    template, source, own = file.pop("template", None), file.pop("source", None), file.pop("vars", {})
    if template and not file.get("absent"):
        function, names = _compile_template(role, (ROOT / "roles" / role / "templates" / template).read_text())
        names = {*names, *_list_included_names(role)} - {*own}
        file["content"] = function({name: variables[name] for name in names if name in variables} | own)
    elif source and not file.get("absent"):
        file["content"] = (ROOT / "roles" / role / "files" / source).read_text()
    return file


@functools.cache
def _list_included_names(role):
    paths = [*ROOT.glob(f"roles/{role}/templates/included/*"), *ROOT.glob("templates/*")]
    return {name for path in paths for name in _compile_template(role, path.read_text())[1]}
