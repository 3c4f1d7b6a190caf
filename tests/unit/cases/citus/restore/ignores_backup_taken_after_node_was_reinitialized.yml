# db2 was reinitialized with the same repository, so its WAL positions started again.
want: {to: noon}
have:
  points: {evening: gone}
  backups: {db2: {late: gone, reinitialized: {at: 1795950000, lsn: 0/3000000, timeline: 1, bytes: 9}}}
steps:
  db1: noon by early of db1 as group 0
  db2: noon by early of db2 as group 1
  db3: noon by early of db3 as group 2
