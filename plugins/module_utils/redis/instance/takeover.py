"""Find the settings of a server in use that a run would reset, although redis.conf does not ask for it. Does no I/O.

The controller decides which of them the inventory sets; see plugin_utils/redis/takeover.py.
"""

from __future__ import annotations

from ...host import files, secrets
from .. import acl, configuration
from .conf import list_explicit_directives
from .setting_risks import rank_policy_by_evictable_keys
from .spec import InstanceSpec
from .state import STARTUP_DIRECTIVES, InstanceState, Settings, diff_settings

# These are always in redis.conf, but their variables have defaults.
LISTENER_DIRECTIVES = ("bind", "port", "tls-port")


def find_reset_settings(spec: InstanceSpec, state: InstanceState) -> Settings:
    """Return {directive: present value}, with secrets hidden. Empty if the operator has confirmed the run."""
    if not _is_in_use(state) or spec.is_confirmed or spec.deployment_name in map(str.strip, spec.confirm):
        return {}
    old, text = state.current, state.get_text(spec.conf.path)
    if files.HEADER_MARKER in text:
        # Deleting a directive from the inventory restores its default, but that never turns a store into a cache.
        evicts_more = rank_policy_by_evictable_keys(state.wanted) > rank_policy_by_evictable_keys(old)
        changed = ["maxmemory-policy"] if evicts_more else []
    elif _is_newly_installed(spec, state):
        changed = []
    else:
        changed = _list_changed_directives(spec, state)
    if not changed:
        return {}
    explicit = list_explicit_directives(spec.conf_text, spec.baseline, spec.aliases) - {*LISTENER_DIRECTIVES}
    return {name: secrets.HIDDEN if name in secrets.REDIS else old[name] for name in changed if name not in explicit}


def find_policy_with_aof(spec: InstanceSpec, state: InstanceState) -> str | None:
    """Return the present maxmemory-policy, "" for an unused server, or None if the new redis.conf has no AOF."""
    lines = "\n".join(line for _path, _number, line in configuration.iter_lines_with_location("", spec.conf_text))
    if configuration.get_directive_value(lines, "appendonly", "").lower() != "yes":
        return None
    return state.current.get("maxmemory-policy", "") if _is_in_use(state) or state.replicaof is not None else ""


def _list_changed_directives(spec: InstanceSpec, state: InstanceState) -> list[str]:
    """The guard refuses to unload a module. A server does not report its renamed commands, so the file is read."""
    lines = configuration.iter_lines_with_location("", state.get_text(spec.conf.path))
    in_file = configuration.list_directive_names("\n".join(line for _path, _number, line in lines))
    return [
        name
        for name in diff_settings(state.wanted, state.current, spec.aliases)
        if name in state.current and name not in STARTUP_DIRECTIVES and not name.startswith(acl.KEY)
    ] + [*in_file & {"rename-command"}]


def _is_newly_installed(spec: InstanceSpec, state: InstanceState) -> bool:
    """Whether a run has installed the package beside the data files of an earlier server, and not started it yet."""
    is_disabled = not state.running and state.unit.enabled != "enabled"
    return is_disabled and files.is_unmodified_package_conffile(spec.conf.path, state.get_text(spec.conf.path))


def _is_in_use(state: InstanceState) -> bool:
    if state.running:
        return bool(state.keys) or state.has_clients
    return state.on_disk is not None and state.data is not None and state.data.has_data
