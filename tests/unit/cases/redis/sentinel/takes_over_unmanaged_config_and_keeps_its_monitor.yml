state: {is_written_by_cistern: false, monitors: {mymaster: {quorum: '2', flags: master}}}
steps:
  - [UNIT_RESTART, redis-sentinel.service, /etc/redis/sentinel.conf]
phases: [restart]
notes:
  - [SENTINEL_UNMANAGED_MONITOR, mymaster]
