state: {unit: {needs_daemon_reload: true}}
steps:
  - [UNIT_DAEMON_RELOAD]
