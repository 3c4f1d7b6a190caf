want: {phase: restart}
have: {versions: {postgresql: ['15.19', '15.20']}}
steps:
  - [UNIT_RESTART, [15/citus, postgresql, '15.19', '15.20']]
