# A node that was still running created a newer restore point in the meantime.
have: {journals: {db1: {state: fetched, point: noon}, db2: {state: closed, point: noon}}}
steps:
  db1: noon by early of db1 as group 0
  db2: noon by early of db2 as group 1
  db3: noon by early of db3 as group 2
