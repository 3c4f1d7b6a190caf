"""Connection options shared by the Citus modules. This file does not import the database driver."""

CONNECTION = {
    "database": {"type": "str", "required": True},
    "port": {"type": "int", "default": 5432},
    "socket_dir": {"type": "path", "default": "/var/run/postgresql"},
    "user": {"type": "str", "default": "postgres"},
}
# Values of Citus's shard_transfer_mode.
TRANSFER_MODES = ("auto", "force_logical", "block_writes")
