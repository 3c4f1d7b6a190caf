state: {unit: {replaced: /usr/bin/redis-sentinel}}
steps:
  - [UNIT_RESTART, redis-sentinel.service, /usr/bin/redis-sentinel]
phases: [restart]
observed: [cache]
