want: {nodes: {db3: gone}}
refused: [[RESTORE_NODE_COUNT_MISMATCH, evening, [3, db1, db2, db3, 2, db1, db2], citus_restore_to]]
