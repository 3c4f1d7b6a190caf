does_not_spread_primaries_to_replica_that_cannot_save:
  # r1 was demoted because its disk is full. The other primary of that machine moves instead.
  servers:
    r1: {of: r4, limits: {disk_error: aof_last_write_status}}
    r4: {of: null, epoch: 9, slots: [0-5460]}
  steps:
    - [CLUSTER_FAILOVER, [r3, r6]]
    - [CLUSTER_FAILOVER, [r2, r5]]

leaves_primaries_crowded_if_no_replica_can_take_over:
  servers:
    r1: {of: r4, limits: {disk_error: aof_last_write_status}}
    r4: {of: null, epoch: 9, slots: [0-5460]}
    r5: {limits: {min_replicas: 2}}
  steps: []

refuses_to_replace_leaving_primary_with_replica_that_cannot_save:
  want: {nodes: [r2, r3, r4, r5, r6, r7], leaving: [r1]}
  servers:
    r4: {limits: {disk_error: rdb_last_bgsave_status}}
    r7: {of: r2, machine: m4}
  refused: [REDIS_REPLICA_NOT_WRITABLE, r4]
  loses_data: true

replaces_leaving_primary_with_the_replica_that_can_save:
  want: {nodes: [r2, r3, r4, r5, r6, r7], leaving: [r1]}
  servers:
    r4: {limits: {disk_error: rdb_last_bgsave_status}}
    r7: {of: r1, machine: m4}
  steps:
    - [CLUSTER_FAILOVER, [r1, r7]]
