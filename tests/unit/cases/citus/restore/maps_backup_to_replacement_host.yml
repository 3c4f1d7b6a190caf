want: {nodes: {db2: gone, db4: {address: 192.0.2.4, port: 5432, is_coordinator: false, stanza: db4}}}
steps:
  db1: evening by late of db1 as group 0
  db3: evening by late of db3 as group 2
  db4: evening by late of db2 as group 1
