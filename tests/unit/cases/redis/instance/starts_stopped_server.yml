state: {running: null, running_version: null, unit: {active: failed}}
steps:
  - [UNIT_START, redis-server.service]
