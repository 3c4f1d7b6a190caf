common:
  redis_config: {cluster-slot-stats-enabled: true, maxmemory-policy: allkeys-lrm, io-threads: 200, key-load-delay: 1, search.threads: 2}
  redis_users: [{name: app, password: the password of app, rules: ~* +delex}]
hosts: {a: {says: {redis_version: '8.4'}}, b: {}, c: {says: {redis_flavor: valkey}}}
