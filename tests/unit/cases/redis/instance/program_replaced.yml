# a package of the same server version with a repair in it
have: {unit: {replaced: its program}}
steps:
  - [UNIT_RESTART, redis-server.service, its program]
