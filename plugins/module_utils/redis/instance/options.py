"""The module options of an instance, and their conversion to the desired state."""

import itertools
import typing

from ...host import certificate, files, kernel, safety
from .. import acl, configuration, flavors, modules, runtime
from . import baseline
from .contract import Want

INSTANCE = {
    **safety.CONFIRM_OPTION,
    "host": {"type": "str", "required": True},
    "deployment_name": {"type": "str", "required": True},
    "unit": {"type": "str", "required": True},
    "conf": {"type": "dict", "required": True, "options": files.SECRET_OPTIONS},
    "files": {"type": "list", "elements": "dict", "default": [], "options": files.UNIT_OPTIONS},
    "kernel": {"type": "dict", "default": {}},
    "addresses": {"type": "list", "elements": "str", "required": True},
    "port": {"type": "int", "required": True},
    "password": {"type": "str", "required": True, "no_log": True},
    "immutable": {"type": "dict", "required": True},
    "aliases": {"type": "dict", "default": {}},
    "since": {"type": "dict", "default": {}},
    "baseline": {"type": "list", "elements": "str", "default": []},
    "packaged_modules": {"type": "bool", "default": True},
    "template_errors": {"type": "list", "elements": "str", "default": []},
    "users": {"type": "list", "elements": "dict", "default": [], "options": acl.OPTIONS},
    "remove_users": {"type": "list", "elements": "str", "default": []},
    "deployment": {"type": "dict", "default": {}},
    "certificate": {"type": "dict", "default": {}},
    "default_user": {"type": "bool", "default": True},
    "sentinel_passwords": {"type": "list", "elements": "str", "default": [], "no_log": True},
}


def build_desired_state(params, phase) -> Want:
    """Convert the Ansible module's options into the desired state of a Redis instance."""
    text = _remove_unsupported_directives(params["conf"]["secret_content"], params["since"])
    text = _add_packaged_modules(text) if params["packaged_modules"] else text
    found = {
        "force_restart": False,
        "default_returns": False,
        **params,
        "users": acl.remove_unsupported_acl_rules(params["users"], flavors.read_installed_version()),
        "conf": {
            **params["conf"],
            "content": baseline.comment_out_defaults_set_by_includes(text, params["baseline"], params["aliases"]),
        },
        "baseline": configuration.split_lines(
            _remove_unsupported_directives("\n".join(params["baseline"]), params["since"])
        ),
        "files": [
            {**file, "absent": file["absent"] or (file["unless_container"] and kernel.is_container())}
            for file in params["files"]
        ],
        "certificate": certificate.disable_rotation_unless_allowed(
            params["certificate"], phase in ("observe", "change")
        ),
        "phase": phase,
        "restart": phase == "restart",
        # Only phases that make changes wait for a failover to finish.
        "timeout": 0 if phase == "observe" else 30,
    }
    return typing.cast("Want", found)


def _add_packaged_modules(text: str) -> str:
    """Return redis.conf with loadmodule lines for the modules in the installed package, below its header."""
    lines = modules.format_packaged_lines(text)
    if not lines:
        return text
    header = "".join(itertools.takewhile(lambda line: line.startswith("#"), text.splitlines(keepends=True)))
    return f"{header}\n# --- Modules in the server's package (redis_packaged_modules)\n{lines}{text[len(header) :]}"


def _remove_unsupported_directives(text, since):
    """Return the configuration without directives that the installed version does not support."""
    names = [name for name in since if configuration.get_directive_value(text, name) is not None]
    if not names or not flavors.is_redis_installed():
        return text
    installed = runtime.parse_major_minor_version(flavors.read_version(flavors.BINARY))
    return configuration.remove_directives(
        text, [name for name in names if installed < runtime.parse_major_minor_version(since[name])]
    )
