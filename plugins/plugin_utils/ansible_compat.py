"""Every use of Ansible's internals in the collection. Review this file for each new ansible-core release."""

from __future__ import annotations

import functools
import os
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from ansible import constants, release
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib
from ansible.plugins.action import ActionBase

MINIMUM_VERSION = (2, 19)

if tuple(int(part) for part in release.__version__.split(".")[:2]) < MINIMUM_VERSION:
    raise AnsibleError(
        f"[ANSIBLE_VERSION_UNSUPPORTED] cistern.core requires ansible-core {'.'.join(map(str, MINIMUM_VERSION))} or "
        f"later, and this is {release.__version__}. Upgrade with: pip install --upgrade ansible-core"
    )

from ansible._internal._task import TaskContext  # noqa: E402 - missing in unsupported versions
from ansible._internal._templating._engine import TemplateMode  # noqa: E402 - see above
from ansible.parsing.vault import VaultSecretsContext  # noqa: E402 - see above
from ansible.plugins.loader import filter_loader, test_loader  # noqa: E402 - see above
from ansible.template import Templar, trust_as_template  # noqa: E402 - see above
from ansible.vars.plugins import get_vars_from_inventory_sources, get_vars_from_path  # noqa: E402 - see above

try:
    from ansible._internal._datatag._tags import Origin
except ImportError:  # Messages then lack file names and line numbers.
    Origin = None

# Ansible's untyped data: a task's variables and arguments, and the result that an action returns.
Variables = Mapping[str, Any]
TaskData = dict[str, Any]
# One variable before its type has been checked.
Unchecked = Any

__all__ = [
    "TaskVariableSource",
    "format_source_location",
    "get_source_position",
    "get_vault",
    "preload_jinja_plugins",
    "trust_as_template",
]


def preload_jinja_plugins() -> None:
    """Load Jinja's built-in filters and tests before Ansible forks, so that each worker need not load them again."""
    filter_loader.get("bool")
    test_loader.get("match")


def get_vault(loader: DataLoader) -> VaultLib:
    """Return the VaultLib of a DataLoader. Its `secrets` are the run's Vault passwords, and the first one encrypts."""
    return loader._vault


def decrypt_vault(data: bytes) -> bytes | None:
    """Return the plain content of a vault-encrypted file, or None if the run has no password for it."""
    context = VaultSecretsContext.current(optional=True)
    try:
        return VaultLib(context.secrets).decrypt(data) if context else None
    except AnsibleError:
        return None


def _get_origin(value: object) -> Any:
    """Return a value's origin tag, or None if it has none or if this release of Ansible stores origins differently."""
    try:
        tag = Origin.get_tag(value)
        return tag if all(hasattr(tag, name) for name in ("path", "line_num", "col_num", "description")) else None
    except (AttributeError, TypeError):
        return None


def get_source_position(value: object) -> tuple[str | None, int | None, int | None]:
    """Return (path, line, column) of a value's definition. Each is None if it is unknown."""
    tag = _get_origin(value)
    return (tag.path, tag.line_num, tag.col_num) if tag else (None, None, None)


def format_source_location(*values: object) -> str:
    """Return where an Ansible value is defined, as "path:line", or "" if that is unknown.

    If several values are given, the first one with a known location is used.
    """
    for tag in map(_get_origin, values):
        if tag and tag.path:
            path = os.path.relpath(tag.path)
            path = tag.path if path.startswith("..") else path
            return f"{path}:{tag.line_num}" if tag.line_num else path
        if tag:
            return tag.description or ""
    return ""


def is_play_in_check_mode(action: ActionBase) -> bool:
    """Whether the play has `check_mode: true`, regardless of the task's own setting."""
    return bool(action._task.get_play().check_mode)


def add_task_environment(action: ActionBase, variables: Mapping[str, str]) -> None:
    """Set environment variables for the modules that an action runs from now on."""
    current = action._task.environment or []
    action._task.environment = [*(current if isinstance(current, list) else [current]), dict(variables)]


def forget_remote_temporary_directory(action: ActionBase) -> None:
    """Make the action's next module call create a new temporary directory on the host."""
    action._connection._shell.tmpdir = None


class TaskVariableSource:
    """Unevaluated variables of any host, as the running task would receive them on that host.

    `hostvars` cannot provide these, because it omits play, role and task variables. Outside a worker process (in the
    condition of a `meta` task), only the current host has them.
    """

    def __init__(self, templar: Templar, task_vars: Variables) -> None:
        self.current, self._templar = task_vars, templar
        self._compiled: dict[tuple[object, ...], object] = {}
        self._manager = task_vars["hostvars"]._variable_manager
        context = TaskContext.current(optional=True)
        self._task = context.task if context else None
        self._play = self._task.get_play() if self._task else None

    @property
    def strategy(self) -> str:
        return self._play.strategy if self._play else ""

    def list_play_pattern_hosts(self) -> list[str]:
        """Return the hosts that the play's pattern matches, regardless of --limit and serial."""
        if not self.current.get("ansible_limit") or not self._play:
            return self.current["ansible_play_hosts_all"]
        hosts = self._manager._inventory.get_hosts(self._play.hosts, ignore_limits=True, ignore_restrictions=True)
        return [host.name for host in hosts]

    def list_hosts_outside_limit(self) -> set[str]:
        """Return the hosts of the whole inventory that --limit excludes, whichever hosts the play has."""
        inventory = self._manager._inventory
        return {*inventory.hosts} - {host.name for host in inventory.get_hosts("all", ignore_restrictions=True)}

    def get_task_variables(self, name: str) -> Variables:
        if name == self.current["inventory_hostname"]:
            return self.current
        return self._manager.get_vars(
            play=self._play,
            host=self._manager._inventory.get_host(name),
            task=self._task,
            _hosts=self.current["ansible_play_batch"],
            _hosts_all=self.current["ansible_play_hosts_all"],
        )

    def get_inventory_variables(self, name: str) -> Variables:
        """Return a host's unevaluated `hostvars`: inventory variables, facts, registers and extra variables."""
        return self.current["hostvars"].raw_get(name)

    def iter_inventory_definitions(self, names: Iterable[str]) -> Iterator[tuple[str, Variables]]:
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

    def get_registered_variables(self, name: str) -> Variables:
        """Return a host's registered task results and its set_fact variables."""
        return self._manager._nonpersistent_fact_cache.get(name, {})

    def read_file(self, path: str) -> str:
        """Read a file on the controller as the `file` lookup does, including vault decryption. Raises AnsibleError."""
        variables = {"path": path, "ansible_search_path": self.current.get("ansible_search_path", [])}
        return self.create_template_evaluator(variables)(
            trust_as_template("{{ lookup('ansible.builtin.file', path) }}")
        )

    def create_template_evaluator(self, variables: Variables) -> Callable[[object], Any]:
        """Return a function that evaluates the templates in a value and decrypts vault strings."""
        engine = self._templar.copy_with_new_env(available_variables=variables)._engine
        if hasattr(engine, "_compile_template"):
            engine._compile_template = functools.partial(self._compile_once, engine._compile_template)
        # Inside a lookup, Templar.template() would return lazy containers and defer errors.
        return functools.partial(engine.template, mode=TemplateMode.ALWAYS_FINALIZE)

    def _compile_once(self, compile_template: Callable[[str, Any], object], template: str, options: Any) -> object:
        """Share compiled templates between hosts. Ansible would compile each default of a role again for every host."""
        key = (str(template), options.escape_backslashes, options.overrides)
        if key not in self._compiled:
            self._compiled[key] = compile_template(template, options)
        return self._compiled[key]
