hosts: {a: {says: {redis_flavor: valkey, redis_config: {availability-zone: north, replica-full-sync-buffer-limit: 1mb}}}}
errors:
  - [REDIS_DIRECTIVE_TOO_NEW, replica-full-sync-buffer-limit, '[a]']
