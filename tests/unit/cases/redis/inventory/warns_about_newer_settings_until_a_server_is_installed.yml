common:
  redis_config: {cluster-slot-stats-enabled: true, maxmemory-policy: allkeys-lrm, io-threads: 200, key-load-delay: 1, search.threads: 2}
  redis_users: [{name: app, password: the password of app, rules: ~* +delex}]
hosts: {a: {says: {redis_version: '8.4'}, facts: {}}}
warnings:
  - [REDIS_DIRECTIVE_VALKEY_ONLY, cluster-slot-stats-enabled, redis_config, '[a]']
  - [VAR_INVALID_CHOICE, maxmemory-policy, allkeys-lrm, '[a]']
  - [VAR_OUT_OF_RANGE, io-threads, 200, '[a]']
  - [REDIS_DIRECTIVE_UNKNOWN, key-load-delay, '[a]']
  - [REDIS_DIRECTIVE_UNKNOWN, search.threads, '[a]']
  - [ACL_COMMAND_UNKNOWN, redis_users, delex, '[a]']
