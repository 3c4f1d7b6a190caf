hosts:
  a:
    says: {redis_flavor: valkey, redis_version: '8.0', redis_config: {availability-zone: north, replica-full-sync-buffer-limit: 1mb}}
errors:
  - [REDIS_DIRECTIVE_TOO_NEW, replica-full-sync-buffer-limit, '[a]']
