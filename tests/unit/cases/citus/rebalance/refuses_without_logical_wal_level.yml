have: {moves: [{tables: [users], bytes: 0, from: w1, to: w3}], answers: {w1: {wal_level: replica}}}
refused:
  - [CITUS_WAL_LEVEL_NOT_LOGICAL, w1, wal_level, replica, shard_transfer_mode, block_writes]
