have: {repository_error: '[BACKUP_REPOSITORY_UNREACHABLE] timeout'}
refused: [[BACKUP_REPOSITORY_UNREACHABLE, citus_restore_to, timeout]]
