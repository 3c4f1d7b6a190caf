have: {ours: false, first: true}
steps:
  - [UNIT_RESTART, redis-sentinel.service, /etc/redis/sentinel.conf]
phases: [restart]
observed: [cache]
