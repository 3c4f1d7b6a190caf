state:
  default: {passwords: [0ld]}
  settings: {logfile: [/var/log/old.log]}
steps:
  - SENTINEL_ADD_PASSWORD
  - [UNIT_RESTART, redis-sentinel.service, [logfile, /var/log/old.log, /var/log/redis/redis-sentinel.log]]
  - SENTINEL_REMOVE_OLD_PASSWORDS
phases: [change, restart, finish]
