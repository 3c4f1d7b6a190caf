# Reported once per colocation group, because its tables share the shard count.
want: {conversations: {shard_count: 32}}
refused:
  - - CITUS_SHARD_COUNT_MISMATCH
    - [members, 16, 32]
    - 'SELECT alter_distributed_table(''public.members'', shard_count := 32, cascade_to_colocated := true)'
