state: {unit: {active: inactive}, running_version: null}
steps:
  - [UNIT_START, redis-sentinel.service]
