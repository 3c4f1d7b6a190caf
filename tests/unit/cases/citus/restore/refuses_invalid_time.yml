want: {to: '2026-11-31 12:00'}
refused: [[RESTORE_TIME_INVALID, '2026-11-31 12:00', citus_restore_to]]
