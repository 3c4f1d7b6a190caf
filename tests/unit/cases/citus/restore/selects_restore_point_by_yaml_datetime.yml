# YAML parses an unquoted time as a datetime.
want: {to: 2026-11-28 12:00:00}
steps:
  db1: noon by early of db1 as group 0
  db2: noon by early of db2 as group 1
  db3: noon by early of db3 as group 2
