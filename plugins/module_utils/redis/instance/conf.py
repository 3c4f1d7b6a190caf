"""Adapt the rendered redis.conf to the installed server and to the files that it includes.

The inventory overrides included files, which override Cistern's defaults (the baseline). Unreadable included files are
skipped here and reported when the configuration is validated.
"""

from __future__ import annotations

import contextlib
import dataclasses
import itertools
from collections.abc import Container, Iterable, Mapping

from ...host import certificate, fs, kernel, logrotate, versions
from ...host.errors import ConfigRejected, Refused
from .. import acl, configuration, flavors, modules, proxy, temporary_server
from ..acl_file import read_acl_file
from ..temporary_server import BUS_PROTECTION
from .spec import InstanceSpec

# The arguments of each line of one directive.
Rows = list[list[str]]


def adapt_to_host(spec: InstanceSpec) -> InstanceSpec:
    """Return the module's options without the directives, ACL rules and files that this host does not support."""
    text = _remove_unsupported_directives(spec.conf_text, spec.since)
    text = _add_packaged_modules(text) if spec.packaged_modules else text
    text = _allow_plaintext_cluster_bus(text)
    log = configuration.get_directive_value(text, "logfile", "")
    expects_rule = not flavors.is_redis_installed() and flavors.is_packaged_log(log, "server")
    saved = read_existing_config(spec.conf.path)
    users = proxy.keep_previous_passwords(spec.users, spec.remove_users, lambda: read_saved_users(saved))
    users = acl.remove_unsupported_acl_rules(users, flavors.read_installed_version())
    available = _find_optional_commands(users, text, saved)
    return dataclasses.replace(
        spec,
        remove_users=[*spec.remove_users, *acl.list_deleted_users(saved, spec.users)],
        users=[acl.grant_optional_commands(user, available) for user in users],
        conf=spec.conf.with_text(comment_out_defaults_set_by_includes(text, spec.baseline, spec.aliases)),
        baseline=configuration.split_lines(_remove_unsupported_directives("\n".join(spec.baseline), spec.since)),
        files=[
            dataclasses.replace(file, absent=True) if file.unless_container and kernel.is_container() else file
            for file in logrotate.omit_duplicate_rules(spec.files, log, expects_rule)
        ],
        certificate=certificate.disable_rotation_unless_allowed(spec.certificate, spec.phase == "change"),
    )


def _find_optional_commands(users: Iterable[acl.User], text: str, saved: str) -> list[str]:
    """Return those of the users' optional commands that a server has with the redis.conf `text`."""
    names = sorted({name for user in users for name in user.optional_commands})
    if not names or not flavors.is_redis_installed():
        return []
    try:
        return temporary_server.find_module_commands(text, names)
    except (ConfigRejected, configuration.IncludeUnreadable, OSError, RuntimeError):
        # The inspection reports a lasting cause. A brief one must not revoke the commands.
        return [name for name in names if f"+{name}" in read_saved_users(saved).split()]


def read_existing_config(path: str) -> str:
    """The inspection reports an unreadable file."""
    with contextlib.suppress(Refused, OSError):
        return fs.read_text_or_empty(path)
    return ""


def read_saved_users(text: str) -> str:
    """Return the existing redis.conf `text` or, if it has one, its ACL file."""
    with contextlib.suppress(Refused, configuration.IncludeUnreadable, OSError):
        if acl_file := configuration.get_directive_value(configuration.expand_includes(text), "aclfile", ""):
            return read_acl_file(acl_file)
    return text


def _add_packaged_modules(text: str) -> str:
    """Return redis.conf with loadmodule lines for the modules in the installed package, below its header."""
    lines = modules.format_packaged_lines(text)
    if not lines:
        return text
    header = "".join(itertools.takewhile(lambda line: line.startswith("#"), text.splitlines(keepends=True)))
    return f"{header}\n# --- Modules in the server's package (redis_packaged_modules)\n{lines}{text[len(header) :]}"


def _allow_plaintext_cluster_bus(text: str) -> str:
    """Return redis.conf with BUS_PROTECTION off, if this is a cluster node whose server has that directive.

    Where it defaults to yes, a node does not start without tls-cluster (https://github.com/redis/redis/pull/15722).
    With tls-cluster, the value has no effect. Patch releases from 8.2.10 on have it too, so the server is asked.
    """
    if configuration.get_directive_value(text, "cluster-enabled") != "yes":
        return text
    if versions.parse_series(flavors.read_installed_version()) < (8, 0):
        return text
    lines = "\n".join(line for _path, _number, line in configuration.iter_lines_with_location("", text))
    if configuration.get_directive_value(lines, BUS_PROTECTION) or BUS_PROTECTION not in _query_defaults():
        return text
    return f"{text}# redis_tls authenticates the cluster bus, and cistern_firewall restricts it.\n{BUS_PROTECTION} no\n"


def _query_defaults() -> dict[str, str]:
    try:
        return temporary_server.parse_settings("")
    except (ConfigRejected, OSError, RuntimeError):  # The inspection reports why no temporary server starts.
        return {}


def _remove_unsupported_directives(text: str, since: Mapping[str, str]) -> str:
    """Return the configuration without directives that the installed version does not support."""
    names = [name for name in since if configuration.get_directive_value(text, name) is not None]
    if not names or not flavors.is_redis_installed():
        return text
    installed = versions.parse_series(flavors.read_installed_version())
    return configuration.remove_directives(
        text, [name for name in names if installed < versions.parse_series(since[name])]
    )


def comment_out_defaults_set_by_includes(text: str, baseline: list[str], aliases: Mapping[str, str]) -> str:
    """Return redis.conf with each of Cistern's default directives commented out if an included file also sets it.

    Putting the include last is not enough, because `save` lines add up instead of replacing each other.
    """
    included = _group_lines_by_directive(
        (line for path, _number, line in configuration.iter_lines_with_location("", text) if path), aliases
    )
    if not included:
        return text
    own = _group_lines_by_directive(configuration.split_lines(text), aliases)
    names = [
        name
        for name, rows in _group_lines_by_directive(baseline, aliases).items()
        if name in included and own.get(name) == rows
    ]
    text = _comment_out_directives(text, names, "Overridden by an included file")
    if "save" in included and "save" in own and "save" not in names:
        text = _comment_out_directives(text, ["save"], "Moved to the end") + _format_final_save_points(own["save"])
    return text


def find_overridden_defaults(
    text: str, baseline: list[str], aliases: Mapping[str, str]
) -> dict[str, str | list[str] | None]:
    """Return Cistern's default redis.conf settings that an included file or a custom template overrides.

    The result is {directive: effective value, or None if unset}.
    """
    effective = _group_lines_by_directive(
        (line for _path, _number, line in configuration.iter_lines_with_location("", text)), aliases
    )
    values = {name: " ".join(rows[-1]) for name, rows in effective.items()}
    names = [name for name, rows in _group_lines_by_directive(baseline, aliases).items() if effective.get(name) != rows]
    overrides: dict[str, str | list[str] | None] = {name: values.get(name) for name in names}
    if overrides.get("save") is not None:
        overrides["save"] = _list_save_points(effective["save"])
        # Without snapshots, the controller would otherwise warn that the server has no persistence.
        if "appendonly" in values:
            overrides["appendonly"] = values["appendonly"].lower()
    return overrides


def list_explicit_directives(text: str, baseline: list[str], aliases: Mapping[str, str]) -> set[str]:
    """Return the directives that redis.conf or an included file sets, other than Cistern's defaults."""
    lines = (line for _path, _number, line in configuration.iter_lines_with_location("", text))
    defaults = _group_lines_by_directive(baseline, aliases)
    return {name for name, rows in _group_lines_by_directive(lines, aliases).items() if rows != defaults.get(name)}


def _group_lines_by_directive(lines: Iterable[str], aliases: Mapping[str, str]) -> dict[str, Rows]:
    found: dict[str, Rows] = {}
    for name, arguments, _line in configuration.parse_directives("\n".join(lines)):
        found.setdefault(aliases.get(name, name), []).append(arguments or [])
    return found


def _comment_out_directives(text: str, names: Container[str], reason: str) -> str:
    lines = {line for name, _arguments, line in configuration.parse_directives(text) if name in names}
    return "".join(
        f"# {reason}: {line}\n" if line in lines else f"{line}\n" for line in configuration.split_lines(text)
    )


def _list_save_points(rows: Rows) -> list[str]:
    points: list[str] = []
    for arguments in rows:
        points = [*points, " ".join(arguments)] if any(arguments) else []
    return points


def _format_final_save_points(rows: Rows) -> str:
    """Return the `save` lines for the end of redis.conf, which replace the save points of any included file.

    For Redis 7 and later, all save points share one line, because only the last `save` line counts after an include.
    For Redis 6, each save point needs its own line.
    """
    points = _list_save_points(rows)
    if points and versions.parse_series(flavors.read_installed_version()) >= (7, 0):
        points = [" ".join(points)]
    return "# Replace the save points of included files.\n" + "".join(f"save {point}\n" for point in ['""', *points])
