want: {nodes: {w3: {state: absent}}}
have: {probes: {w2: {wal_level: replica}}}
refused:
  - [CITUS_WAL_LEVEL_NOT_LOGICAL, w2, wal_level, replica, shard_transfer_mode, block_writes]
