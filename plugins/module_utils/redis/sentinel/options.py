"""The module options of a Sentinel, and their conversion to the desired state."""

import typing

from ...host import certificate, files
from .. import acl
from .contract import Want

ENDPOINTS = {"type": "list", "elements": "dict", "required": True}
FILE = {key: option for key, option in files.UNIT_OPTIONS.items() if key != "unless_container"}
SENTINEL = {
    "unit": {"type": "str", "required": True},
    "conf": {"type": "dict", "required": True, "options": files.SECRET_OPTIONS},
    "files": {"type": "list", "elements": "dict", "default": [], "options": FILE},
    "password": {"type": "str", "required": True, "no_log": True},
    "admin_password": {"type": "str", "required": True, "no_log": True},
    "hooks": {"type": "dict", "default": {}},
    "me": {"type": "str", "default": ""},
    "deployments": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "name": {"type": "str", "required": True},
            "deployment": {"type": "str", "required": True},
            "mode": {"type": "str", "required": True},
            "quorum": {"type": "int", "required": True},
            "auth_pass": {"type": "str", "required": True, "no_log": True},
            "password": {"type": "str", "required": True, "no_log": True},
            "settings": {"type": "dict", "default": {}},
            "initial": {"type": "str", "required": True},
            "nodes": ENDPOINTS,
            "sentinels": ENDPOINTS,
        },
    },
    "retired": {"type": "list", "elements": "dict", "default": []},
    "certificate": {"type": "dict", "default": {}},
    "users": {"type": "list", "elements": "dict", "default": [], "options": acl.OPTIONS},
}


def build_desired_state(params, phase, check=False) -> Want:
    """Convert the Ansible module's options into the desired state of a Sentinel."""
    conf = {**params["conf"], "content": params["conf"]["secret_content"]}
    found = {
        "failed_hosts": [],
        "hosts_in_play": [],
        **params,
        "conf": conf,
        "certificate": certificate.disable_rotation_unless_allowed(
            params["certificate"], phase in ("observe", "change")
        ),
        "phase": phase,
        "check": check,
        "forget": phase == "forget",
    }
    return typing.cast("Want", found)
