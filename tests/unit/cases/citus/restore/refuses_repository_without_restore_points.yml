have: {points: {noon: gone, evening: gone}}
refused: [[RESTORE_NO_POINTS, citus_restore_to]]
