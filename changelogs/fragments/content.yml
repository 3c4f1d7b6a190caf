---
fixed:
  - >-
    On Valkey 9.1, every backup failed with `BACKUP_TRANSFER_FAILED` while a hash had an expiring field.
  - >-
    Point-in-time recovery did not cover the idle time after a server's last write, nor that between an AOF rewrite and the next write. A restore to
    such a time used an earlier backup. New backups cover these times.
  - >-
    With `redis_default_user: false`, Valkey's replicas could not synchronize with `dual-channel-replication-enabled`, and Valkey 9 could run neither
    `CLUSTER MIGRATESLOTS` nor `SENTINEL FAILOVER ... COORDINATED`. For the migration, `cistern-replica` may now write keys in a Cluster of version 9
    or later.
