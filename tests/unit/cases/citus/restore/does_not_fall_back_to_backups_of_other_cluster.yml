# The backups of db2 are missing. The data of another cluster must not be used instead.
have:
  points: {night: {at: 1795899600, cluster: test1, nodes: {"0": [test1, 1, 0/9000000, []], "1": [test2, 1, 0/9000000, []], "2": [test3, 1, 0/9000000, []]}}}
  backups: &all {test1: &one {test: {at: 1795896000, lsn: 0/9000000, timeline: 1, bytes: 9}}, db2: gone, test2: *one, test3: *one}
refused: [[RESTORE_BASE_BACKUP_MISSING, db2, evening, citus_restore_to]]
