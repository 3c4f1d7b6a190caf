hosts: {a: {says: {redis_version: '6.2'}, facts: {packages: {redis-server: {version: '5:7.0.15-1', hold: false}}}}}
errors:
  - [REDIS_DOWNGRADE_REFUSED, redis_version, ['6.2', 7.0.15], '[a]']
