"""Module options that describe the nodes of a cluster."""

from ..options import CONNECTION, TRANSFER_MODES

NODE = {
    "host": {"type": "str", "required": True},
    "address": {"type": "str", "required": True},
    "port": {"type": "int", "default": 5432},
}
NODES = {
    **CONNECTION,
    "coordinator": {"type": "dict", "required": True, "options": NODE},
    "nodes": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            **NODE,
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
            "shards": {"type": "bool", "default": True},
            "group": {"type": "int"},
            "members": {"type": "list", "elements": "dict", "default": []},
        },
    },
    "rebalance": {"type": "bool", "default": False},
    "shard_transfer_mode": {"type": "str", "choices": list(TRANSFER_MODES), "default": "auto"},
    "free_bytes": {"type": "dict", "default": {}},
    "timeout": {"type": "int", "default": 3600},
    "verify": {"type": "bool", "default": False},
    "poll": {"type": "int", "default": 5},
}
