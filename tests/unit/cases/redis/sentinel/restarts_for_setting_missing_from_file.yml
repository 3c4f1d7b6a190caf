state: {settings: {logfile: null}}
steps:
  - [UNIT_RESTART, redis-sentinel.service, [logfile, '""', /var/log/redis/redis-sentinel.log]]
phases: [restart]
