versions: ['7.0.15']
config: {set-max-listpack-value: 64, hide-user-data-from-log: true, gopher-enabled: false, primaryauth: secret, availability-zone: a}
errors:
  - [REDIS_DIRECTIVE_VALKEY_ONLY, availability-zone]
  - [REDIS_DIRECTIVE_REMOVED, gopher-enabled, ['6.2', '7.0']]
  - [REDIS_DIRECTIVE_TOO_NEW, hide-user-data-from-log, ['7.4', '7.0']]
  - [REDIS_DIRECTIVE_VALKEY_ONLY, primaryauth]
  - [REDIS_DIRECTIVE_TOO_NEW, set-max-listpack-value, ['7.2', '7.0']]
