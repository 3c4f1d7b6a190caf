common: {redis_version: '8.4'}
hosts:
  a: {says: {redis_config: {maxmemroy: 1gb}}, facts: {}}
errors:
  - [REDIS_DIRECTIVE_UNKNOWN, maxmemroy, maxmemory, '[a]']
