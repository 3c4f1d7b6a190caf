spec: {password: ''}
state: {version: 6.0.16, running_version: 6.0.16}
refused: [SENTINEL_ANONYMOUS_UNSUPPORTED, redis_sentinel_anonymous_discovery]
notes:
  - SENTINEL_CLIENTS_UNRESTRICTED
