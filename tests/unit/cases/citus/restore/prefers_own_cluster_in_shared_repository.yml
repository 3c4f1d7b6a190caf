# The latest restore point in the repository belongs to another cluster.
have:
  points: {night: {at: 1795899600, cluster: test1, nodes: {"0": [test1, 1, 0/9000000, []], "1": [test2, 1, 0/9000000, []], "2": [test3, 1, 0/9000000, []]}}}
  backups: &all {test1: &one {test: {at: 1795896000, lsn: 0/9000000, timeline: 1, bytes: 9}}, test2: *one, test3: *one}
steps:
  db1: evening by late of db1 as group 0
  db2: evening by late of db2 as group 1
  db3: evening by late of db3 as group 2
