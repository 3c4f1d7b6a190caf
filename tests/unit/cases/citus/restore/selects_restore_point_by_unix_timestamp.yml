# YAML passes the timestamp as an integer.
want: {to: 1795867200}
steps:
  db1: noon by early of db1 as group 0
  db2: noon by early of db2 as group 1
  db3: noon by early of db3 as group 2
