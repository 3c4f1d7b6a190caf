hosts: {a: {says: {redis_version: '7.0', redis_config: {set-max-listpack-value: 64}}}}
errors:
  - [REDIS_DIRECTIVE_TOO_NEW, set-max-listpack-value, redis_config, ['7.2', '7.0'], '[a]']
