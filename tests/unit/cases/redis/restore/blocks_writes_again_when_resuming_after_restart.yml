# The restart discarded the runtime settings.
have: {journal: {snapshot: 3810fb4c, rollback_backup: 4e00c3e7}}
steps:
  - [RESTORE_FETCH, 3810fb4c, 7, redis1]
  - [RESTORE_SUSPEND_FAILOVER, redis1]
  - [RESTORE_SUSPEND_FAILOVER, redis2]
  - [RESTORE_SUSPEND_FAILOVER, redis3]
  - [RESTORE_BLOCK_WRITES, redis1]
  - [RESTORE_SAVE_CURRENT_DATA, redis1]
  - [RESTORE_LOAD, 3810fb4c, 7, redis1]
  - [RESTORE_WAIT_FOR_REPLICAS, redis2, redis3]
  - [RESTORE_VERIFY, redis1, redis2, redis3]
  - [RESTORE_ALLOW_WRITES, redis1]
  - [RESTORE_RESUME_FAILOVER, redis1]
  - [RESTORE_RESUME_FAILOVER, redis2]
  - [RESTORE_RESUME_FAILOVER, redis3]
