# For example a patched package of the same Redis version.
state: {unit: {replaced: its program}}
steps:
  - [UNIT_RESTART, redis-server.service, its program]
