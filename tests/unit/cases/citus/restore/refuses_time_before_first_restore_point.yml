want: {to: '2026-11-28 11:59'}
refused: [[RESTORE_TIME_TOO_EARLY, '2026-11-28 11:59', noon, '2026-11-28 12:00:00 UTC', citus_restore_to]]
