# No backup of db2 leads to the latest restore point.
have: {points: {evening: {nodes: {"1": [db2, 2, 0/8000000, []]}}}}
steps:
  db1: noon by early of db1 as group 0
  db2: noon by early of db2 as group 1
  db3: noon by early of db3 as group 2
