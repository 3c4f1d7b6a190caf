# A snapshot taken by another tool has no tags, so its key count is unknown.
want: {exclude_patterns: ['online_users'], backup: {id: 4e00c3e7, keys: null}}
steps:
  - [RESTORE_FETCH, 4e00c3e7, '?', redis1]
  - [RESTORE_SUSPEND_FAILOVER, redis1]
  - [RESTORE_SUSPEND_FAILOVER, redis2]
  - [RESTORE_SUSPEND_FAILOVER, redis3]
  - [RESTORE_BLOCK_WRITES, redis1]
  - [RESTORE_SAVE_CURRENT_DATA, redis1]
  - [RESTORE_LOAD_FILTERED, 4e00c3e7, '?', redis1]
  - [RESTORE_WAIT_FOR_REPLICAS, redis2, redis3]
  - [RESTORE_VERIFY, redis1, redis2, redis3]
  - [RESTORE_ALLOW_WRITES, redis1]
  - [RESTORE_RESUME_FAILOVER, redis1]
  - [RESTORE_RESUME_FAILOVER, redis2]
  - [RESTORE_RESUME_FAILOVER, redis3]
