common:
  redis_config: {cluster-slot-stats-enabled: true, maxmemory-policy: allkeys-lrm, io-threads: 200, key-load-delay: 1, search.threads: 2}
  redis_users: [{name: app, password: the password of app, rules: ~* +delex}]
hosts:
  a: {facts: {packages: {redis-server: {version: '6:8.99.0-1rl1', hold: false}}}}
  b: {says: {redis_flavor: valkey}, facts: {packages: {valkey-server: {version: 9.0.4-1, hold: false}}}}
