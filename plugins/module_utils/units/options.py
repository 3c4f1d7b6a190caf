"""Argument specification of the systemd_units module."""

import typing

from ..host import files
from .contract import Want

UNIT = {
    "name": {"type": "str", "required": True},
    "files": {"type": "list", "elements": "str", "default": []},
    "reloads": {"type": "list", "elements": "str", "default": []},
    "ready": {"type": "str", "default": ""},
    "check_command": {"type": "list", "elements": "str", "default": []},
    "absent": {"type": "bool", "default": False},
}
CHECK = {
    "command": {"type": "list", "elements": "str", "required": True},
    "files": {"type": "list", "elements": "str", "required": True},
}
UNITS = {
    "files": {"type": "list", "elements": "dict", "required": True, "options": files.ANY_OPTIONS},
    "users": {"type": "list", "elements": "str", "default": []},
    "units": {"type": "list", "elements": "dict", "default": [], "options": UNIT},
    "remove_unlisted": {"type": "list", "elements": "str", "default": []},
    "only_if_exists": {"type": "path"},
    "ownership_marker": {"type": "path"},
    "checks": {"type": "list", "elements": "dict", "default": [], "options": CHECK},
    "requires_packages": {"type": "bool", "default": False},
    "checks_exporters": {"type": "bool", "default": False},
    "packages": {"type": "list", "elements": "str", "default": []},
    "claims": {"type": "dict", "default": {}},
}


def parse_desired_state(params) -> tuple[Want, set[str]]:
    """Convert the module's options into the desired state. Also return the paths of files with secret content."""
    merged, secret = files.merge_secret_content(params["files"])
    return typing.cast("Want", {**params, "files": merged}), secret
