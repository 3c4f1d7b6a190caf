want: {to: evening}
have: {points: {evening: {nodes: {"1": [db2, 2, 0/8000000, []]}}}}
refused: [[RESTORE_BASE_BACKUP_MISSING, db2, evening, citus_restore_to]]
