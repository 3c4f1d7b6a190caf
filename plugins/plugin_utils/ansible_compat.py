"""Every use of Ansible's internals in the collection. Review this file for each new ansible-core release."""

import functools
import os
from collections.abc import Mapping
from typing import Any

from ansible import constants, release
from ansible.errors import AnsibleError

MINIMUM_VERSION = (2, 19)

if tuple(int(part) for part in release.__version__.split(".")[:2]) < MINIMUM_VERSION:
    raise AnsibleError(
        f"[ANSIBLE_VERSION_UNSUPPORTED] cistern.core requires ansible-core {'.'.join(map(str, MINIMUM_VERSION))} or "
        f"later, and this is {release.__version__}. Upgrade with: pip install --upgrade ansible-core"
    )

from ansible._internal._datatag._tags import Origin  # noqa: E402 - missing in unsupported versions
from ansible._internal._task import TaskContext  # noqa: E402 - see above
from ansible._internal._templating._engine import TemplateMode  # noqa: E402 - see above
from ansible.plugins.loader import filter_loader, test_loader  # noqa: E402 - see above
from ansible.template import trust_as_template  # noqa: E402 - see above
from ansible.vars.plugins import get_vars_from_inventory_sources, get_vars_from_path  # noqa: E402 - see above

# Ansible's untyped data: a task's variables and arguments, and the result that an action returns.
Variables = Mapping[str, Any]
TaskData = dict[str, Any]

__all__ = [
    "TaskVariableSource",
    "format_source_location",
    "get_source_position",
    "get_vault",
    "preload_jinja_plugins",
    "trust_as_template",
]


def preload_jinja_plugins():
    """Load Jinja's built-in filters and tests before Ansible forks, so that each worker need not load them again."""
    filter_loader.get("bool")
    test_loader.get("match")


def get_vault(loader):
    """Return the VaultLib of a DataLoader. Its `secrets` are the run's Vault passwords, and the first one encrypts."""
    return loader._vault


def get_source_position(value):
    """Return (path, line, column) of a value's definition. Each is None if it is unknown."""
    tag = Origin.get_tag(value)
    return (tag.path, tag.line_num, tag.col_num) if tag else (None, None, None)


def format_source_location(*values):
    """Return where an Ansible value is defined, as "path:line", or "" if that is unknown.

    If several values are given, the first one with a known location is used.
    """
    for tag in map(Origin.get_tag, values):
        if tag and tag.path:
            path = os.path.relpath(tag.path)
            path = tag.path if path.startswith("..") else path
            return f"{path}:{tag.line_num}" if tag.line_num else path
        if tag:
            return tag.description or ""
    return ""


class TaskVariableSource:
    """Unevaluated variables of any host, as the running task would receive them on that host.

    `hostvars` cannot provide these, because it omits play, role and task variables. Outside a worker process (in the
    condition of a `meta` task), only the current host has them.
    """

    def __init__(self, templar, task_vars):
        self.current, self._templar = task_vars, templar
        self._manager = task_vars["hostvars"]._variable_manager
        context = TaskContext.current(optional=True)
        self._task = context.task if context else None
        self._play = self._task.get_play() if self._task else None

    @property
    def strategy(self):
        return self._play.strategy if self._play else ""

    def list_play_pattern_hosts(self):
        """Return the hosts that the play's pattern matches, regardless of --limit and serial."""
        if not self.current.get("ansible_limit") or not self._play:
            return self.current["ansible_play_hosts_all"]
        hosts = self._manager._inventory.get_hosts(self._play.hosts, ignore_limits=True, ignore_restrictions=True)
        return [host.name for host in hosts]

    def get_task_variables(self, name):
        if name == self.current["inventory_hostname"]:
            return self.current
        return self._manager.get_vars(
            play=self._play,
            host=self._manager._inventory.get_host(name),
            task=self._task,
            _hosts=self.current["ansible_play_batch"],
            _hosts_all=self.current["ansible_play_hosts_all"],
        )

    def get_inventory_variables(self, name):
        """Return a host's unevaluated `hostvars`: inventory variables, facts, registers and extra variables."""
        return self.current["hostvars"].raw_get(name)

    def iter_inventory_definitions(self, names):
        """Yield ("host NAME" or "group NAME", unevaluated variables) for these hosts and their groups.

        The sources are the inventory itself and the vars plugins, which read group_vars and host_vars next to the
        inventory and next to the playbook. Each yields its own variables, also those that another source overrides.
        """
        inventory, loader = self._manager._inventory, self._manager._loader
        hosts = [inventory.get_host(name) for name in names]
        groups = dict.fromkeys([inventory.groups["all"], *(group for host in hosts for group in host.get_groups())])
        directories = [loader.get_basedir()]
        if self._task and constants.PLAYBOOK_VARS_ROOT != "top":
            directories += self._task.get_search_path()
        for kind, entities in (("group", groups), ("host", hosts)):
            for entity in entities:
                owner = f"{kind} {entity.name}"
                yield owner, entity.vars
                yield owner, get_vars_from_inventory_sources(loader, inventory._sources, [entity], "task")
                yield from ((owner, get_vars_from_path(loader, path, [entity], "task")) for path in directories)

    def get_registered_variables(self, name):
        """Return a host's registered task results and its set_fact variables."""
        return self._manager._nonpersistent_fact_cache.get(name, {})

    def read_file(self, path):
        """Read a file on the controller as the `file` lookup does, including vault decryption. Raises AnsibleError."""
        variables = {"path": path, "ansible_search_path": self.current.get("ansible_search_path", [])}
        return self.create_template_evaluator(variables)(
            trust_as_template("{{ lookup('ansible.builtin.file', path) }}")
        )

    def create_template_evaluator(self, variables):
        """Return a function that evaluates the templates in a value and decrypts vault strings."""
        engine = self._templar.copy_with_new_env(available_variables=variables)._engine
        # Inside a lookup, Templar.template() would return lazy containers and defer errors.
        return functools.partial(engine.template, mode=TemplateMode.ALWAYS_FINALIZE)
