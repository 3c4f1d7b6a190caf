versions: [valkey 8.0.1]
config: {primaryauth: secret, availability-zone: a, server-cpulist: 0-1, replica-full-sync-buffer-limit: 0, hide-user-data-from-log: true}
errors:
  - [REDIS_DIRECTIVE_TOO_NEW, replica-full-sync-buffer-limit, ['8.0', Valkey]]
