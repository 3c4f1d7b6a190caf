hosts: {a: {says: {redis_restart_policy: always, redis_mode: sentinal}}}
errors:
  - [VAR_INVALID_CHOICE, redis_mode, standalone, replication, sentinel, cluster, sentinal, '[a]']
  - [VAR_INVALID_CHOICE, redis_restart_policy, rolling, report, always, '[a]']
