have: {moves: [{tables: [users], bytes: 0, source: w1, target: w3}], probes: {w1: {wal_level: replica}}}
refused:
  - [CITUS_WAL_LEVEL_NOT_LOGICAL, w1, wal_level, replica, shard_transfer_mode, block_writes]
