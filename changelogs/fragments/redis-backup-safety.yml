added:
  - >-
    Redis retention keeps the last backup before a sharp drop in the data, and restoring a shrunk backup requires ``cistern_confirm``.
    The listing, ``cistern_redis_backup_shrunk_ratio`` and ``RedisBackupShrunk`` report the drop.
changed:
  - A local directory is refused as the backup repository of a Redis Cluster on several machines. Use a remote repository.
fixed:
  - With a local directory as repository, a Redis restore finds the backup on any member and copies it to the primary.
  - A failed Redis restore no longer also reports that there is no primary.
  - Every member saves the restored data, so a power failure directly after a Redis restore does not undo it.
  - A cluster restore includes the function libraries of all shards. The backup of the replaced data is also taken if there are only libraries.
  - A repeated cluster backup in the same schedule interval no longer replaces the earlier one.
