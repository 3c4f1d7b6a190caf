want: {to: evning}
refused: [[RESTORE_POINT_NOT_FOUND, [evning, evening], citus_restore_to]]
