# a running server refuses distributed queries from then on
have: {versions: {citus: ['13.2.1', '13.2.2']}}
steps:
  - [CITUS_RESTART_PENDING, [15/citus, citus, 13.2.1, 13.2.2]]
