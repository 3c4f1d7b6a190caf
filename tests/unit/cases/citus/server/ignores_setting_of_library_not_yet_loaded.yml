# The server does not report the setting, and the file is already correct.
want: {settings: {citus.shard_count: 64}}
steps: []
