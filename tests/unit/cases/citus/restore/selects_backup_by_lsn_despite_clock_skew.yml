# The backup precedes the restore point, although its timestamp is later.
want: {to: noon}
have: {backups: {db2: {early: gone, late: {at: 1795867500, lsn: 0/3000000}}}}
steps:
  db1: noon by early of db1 as group 0
  db2: noon by late of db2 as group 1
  db3: noon by early of db3 as group 2
