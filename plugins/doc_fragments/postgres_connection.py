"""Documentation of the options for connecting to the local PostgreSQL server."""


class ModuleDocFragment:
    DOCUMENTATION = """
options:
  database: {description: Database to connect to., type: str, required: true}
  port: {description: Port of the server., type: int, required: true}
  socket_dir: {description: Directory of the server's Unix socket., type: path, default: /var/run/postgresql}
  user: {description: Database role and operating system user for peer authentication., type: str, default: postgres}
"""
    # Options for moving shards and polling the progress.
    MOVES = """
options:
  shard_transfer_mode:
    description: How Citus moves a shard.
    type: str
    choices: [auto, force_logical, block_writes]
    default: auto
  timeout: {description: Seconds that the shard moves may make no progress., type: int, required: true}
  poll: {description: Seconds after which the module returns to report progress., type: int, default: 5}
"""
