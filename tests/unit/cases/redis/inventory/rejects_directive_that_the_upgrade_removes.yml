common: {redis_config: {io-threads-do-reads: true}}
hosts:
  a: {says: {redis_version: '7.0'}, facts: {packages: {redis-server: {version: '5:7.0.15-1', hold: false}}}}
  b: {says: {redis_version: '8.0'}, facts: {packages: {redis-server: {version: '5:7.0.15-1', hold: false}}}}
errors:
  - [REDIS_DIRECTIVE_REMOVED, io-threads-do-reads, '8.0', '[b]']
