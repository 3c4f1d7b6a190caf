# The server refuses distributed queries until it is restarted.
have: {versions: {citus: ['13.2.1', '13.2.2']}}
steps:
  - [CITUS_RESTART_PENDING, [15/citus, citus, 13.2.1, 13.2.2]]
