"""Module options that describe a Citus node's server."""

from ...host import files
from ...host.safety import CONFIRM_OPTION

CONF = {**files.OPTIONS, "content": {"type": "str"}, "absent": {"type": "bool", "default": False}}
NODE = {
    **CONFIRM_OPTION,
    "host": {"type": "str", "required": True},
    "version": {"type": "str", "required": True},
    "cluster": {"type": "str", "required": True},
    "data_dir": {"type": "path", "required": True},
    "port": {"type": "int", "required": True},
    "address": {"type": "str", "required": True},
    "addresses": {"type": "list", "elements": "str", "required": True},
    "nodes": {"type": "int", "required": True},
    "clients": {"type": "int", "required": True},
    "layers": {"type": "list", "elements": "dict", "default": []},
    "conf": {"type": "dict", "required": True, "options": CONF},
    "files": {"type": "list", "elements": "dict", "default": [], "options": files.ANY_OPTIONS},
    "tls": {"type": "dict", "required": True},
    "database": {"type": "dict", "required": True},
    "archive_command": {"type": "str", "default": ""},
    "password": {"type": "str", "required": True, "no_log": True},
    "packages": {"type": "list", "elements": "str", "default": []},
    "other_files": {"type": "list", "elements": "str", "default": []},
    "claims": {"type": "dict", "default": {}},
    "patroni": {"type": "dict"},
    "writable_paths": {"type": "list", "elements": "str"},
}
