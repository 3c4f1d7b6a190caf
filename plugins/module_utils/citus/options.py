"""Connection options shared by the Citus modules. This file does not import the database driver."""

CONNECTION = {
    "database": {"type": "str", "required": True},
    "port": {"type": "int", "default": 5432},
    "socket_dir": {"type": "path", "default": "/var/run/postgresql"},
    "user": {"type": "str", "default": "postgres"},
}
# Values of Citus's shard_transfer_mode.
TRANSFER_MODES = ("auto", "force_logical", "block_writes")
USER = {
    "name": {"type": "str", "required": True},
    "password": {"type": "str", "default": "", "no_log": True},
    "access": {"type": "str", "required": True},
    "state": {"type": "str", "required": True},
}
CATALOG = {
    **CONNECTION,
    "owner": {"type": "str", "required": True},
    "users": {"type": "list", "elements": "dict", "default": [], "options": USER},
    "extensions": {"type": "list", "elements": "dict", "default": []},
}
