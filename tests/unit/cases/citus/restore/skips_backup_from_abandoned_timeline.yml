# db2 left timeline 1 at 0/3000000. Later backups on timeline 1 are not part of its history.
have: {points: {evening: {nodes: {"1": [db2, 2, 0/8000000, [[1, 0/3000000]]]}}}}
steps:
  db1: evening by late of db1 as group 0
  db2: evening by early of db2 as group 1
  db3: evening by late of db3 as group 2
