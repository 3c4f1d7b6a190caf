steps:
  db1: evening by late of db1 as group 0
  db2: evening by late of db2 as group 1
  db3: evening by late of db3 as group 2
