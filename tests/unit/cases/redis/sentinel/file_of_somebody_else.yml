have: {ours: false, monitors: {mymaster: {quorum: '2', flags: master}}}
steps:
  - [SENTINEL_REMOVE_MONITOR, mymaster]
  - [UNIT_RESTART, redis-sentinel.service, /etc/redis/sentinel.conf]
phases: [change, restart]
