state: {version: 8.0.2}
steps:
  - [UNIT_RESTART, redis-sentinel.service, [version, 7.0.15, 8.0.2]]
phases: [restart]
