want: {source: prod1}
refused: [[RESTORE_NO_POINTS, citus_restore_to]]
