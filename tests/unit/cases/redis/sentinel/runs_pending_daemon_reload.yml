have: {unit: {reload: true}}
steps:
  - UNIT_DAEMON_RELOAD
