have: {repository_error: {code: BACKUP_REPOSITORY_UNREACHABLE, problem: timeout}}
refused: [[BACKUP_REPOSITORY_UNREACHABLE, citus_restore_to, timeout]]
