# A series such as 7.0 matches all of its releases.
hosts:
  a: {says: {redis_version: '7.0'}, facts: {packages: {redis-server: {version: '5:7.0.15-1', hold: false}}}}
  b: {says: {redis_version: 7.0.15}, facts: {packages: {redis-server: {version: '5:7.0.15-1', hold: false}}}}
  c: {says: {redis_version: 7.0.9}, facts: {packages: {redis-server: {version: '5:7.0.15-1', hold: false}}}}
  d: {says: {redis_version: '7.2'}, facts: {packages: {redis-server: {version: '5:7.0.15-1', hold: false}}}}
  e: {says: {redis_version: '7.2'}, facts: {packages: {}}}
errors:
  - [REDIS_DOWNGRADE_REFUSED, redis_version, [7.0.9, 7.0.15], '[c]']
