# The coordinator gets the coordinator's backup, whatever its position in the inventory.
want:
  nodes:
    db1: gone
    db2: gone
    db3: gone
    test3: {address: 192.0.2.13, port: 5432, is_coordinator: false, stanza: test3}
    test1: {address: 192.0.2.11, port: 5432, is_coordinator: true, stanza: test1}
    test2: {address: 192.0.2.12, port: 5432, is_coordinator: false, stanza: test2}
steps:
  test1: evening by late of db1 as group 0
  test3: evening by late of db2 as group 1
  test2: evening by late of db3 as group 2
