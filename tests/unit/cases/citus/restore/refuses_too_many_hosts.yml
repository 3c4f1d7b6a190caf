want: {nodes: {db4: {address: 192.0.2.4, port: 5432, is_coordinator: false, stanza: db4}}}
refused: [[RESTORE_NODE_COUNT_MISMATCH, evening, [3, db1, db2, db3, 4, db1, db2, db3, db4], citus_restore_to]]
