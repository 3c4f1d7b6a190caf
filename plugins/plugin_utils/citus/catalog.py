"""Read and validate citus_users and citus_extensions. Pure."""

import re
import types

from ...module_utils.citus.roles import derive_role_names
from ...module_utils.host.codes import add_context_to_message
from ..common.validation import format_variable_with_location, validate_password, validate_value
from .node import LAYERS
from .variables import NAME, RESERVED_NAMES, validate_network

# Extensions that work only if the library of the same name is in shared_preload_libraries.
PRELOADED = (
    "pg_cron",
    "pg_qualstats",
    "pg_squeeze",
    "pg_stat_kcache",
    "pg_stat_monitor",
    "pg_stat_statements",
    "pg_wait_sampling",
    "pgaudit",
    "pglogical",
)
PACKAGE = r"[a-z0-9]([a-z0-9.+-]|\{postgresql\})+"


def apply_user_defaults(users, client_networks):
    """Return the entries of citus_users with defaults filled in, as [{name, password, access, state, networks}]."""
    defaults = {"password": "", "access": "read_only", "state": "present", "networks": client_networks or []}
    return [{**defaults, **user} for user in users or []]


def validate_users_and_extensions(node, options):
    """Yield the errors in citus_users and citus_extensions that type validation does not catch."""
    for variable, validate in (("citus_users", _validate_user), ("citus_extensions", _validate_extension)):
        entries = node.values.get(variable)
        if not entries or validate_value(entries, options[variable]):
            continue
        label, names = format_variable_with_location(node, variable), [entry["name"] for entry in entries]
        for name in dict.fromkeys(name for name in names if names.count(name) > 1):
            yield f"[CITUS_NAME_DUPLICATE] {label}: lists {name} more than once; keep one entry"
        for entry in entries:
            for problem in validate(entry, node, options):
                yield add_context_to_message(f"{entry['name']} in {label}", problem)


def _validate_user(user, node, options):
    name = user["name"]
    application = derive_role_names(str(node.get("citus_user", options)))
    if name in (*RESERVED_NAMES["citus_user"], *application) or name.startswith(("pg_", "cistern-")):
        yield "[CITUS_NAME_RESERVED] is reserved for PostgreSQL, Cistern or the application; choose another name"
    elif not re.fullmatch(NAME, name):
        yield "[VAR_INVALID_FORMAT] the name must be up to 63 lowercase letters, digits and underscores"
    if user.get("state") != "absent" and "password" not in user:
        yield "[VAR_MISSING_KEY] needs a value for password"
    yield from validate_password(types.SimpleNamespace(values=user, origins={}), "password")
    yield from filter(None, map(validate_network, user.get("networks", [])))


def _validate_extension(extension, node, _options):
    name = extension["name"]
    if name in ("citus", "citus_columnar"):
        yield "[CITUS_NAME_RESERVED] is part of Citus, which Cistern manages; remove the entry"
    elif not re.fullmatch(r"[a-z0-9_][a-z0-9_-]{0,62}", name):
        yield "[VAR_INVALID_FORMAT] the name must be up to 63 lowercase letters, digits, hyphens and underscores"
    if "package" in extension and not re.fullmatch(PACKAGE, extension["package"]):
        yield "[VAR_INVALID_FORMAT] package: must be one package name, such as postgresql-{postgresql}-hll"
    libraries = _list_preloaded_libraries(node)
    if name in PRELOADED and name not in libraries:
        yield (
            "[CITUS_EXTENSION_NOT_PRELOADED] this extension must be loaded at server start; set "
            f"shared_preload_libraries: [{', '.join([*libraries, name])}] in citus_config. Applying that setting "
            "restarts the nodes"
        )


def _list_preloaded_libraries(node):
    value = "citus"
    for layer in map(node.values.get, LAYERS):
        if isinstance(layer, dict):
            value = layer.get("shared_preload_libraries", value)
    return [str(part).strip() for part in (value if isinstance(value, list) else str(value).split(","))]
