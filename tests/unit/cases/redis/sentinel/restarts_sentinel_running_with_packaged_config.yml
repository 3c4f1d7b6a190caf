state: {is_written_by_cistern: false, is_new: true}
steps:
  - [UNIT_RESTART, redis-sentinel.service, /etc/redis/sentinel.conf]
phases: [restart]
observed: [cache]
