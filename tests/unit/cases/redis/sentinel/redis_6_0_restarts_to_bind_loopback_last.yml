# Sentinel 6.0 connects from its first bind address, and cannot reach peers from the loopback address.
state: {version: 6.0.16, running_version: 6.0.16, options: {sentinel-pass: ''}}
steps:
  - [UNIT_RESTART, redis-sentinel.service, [bind, 127.0.0.1 10.0.0.1, 10.0.0.1 127.0.0.1]]
phases: [restart]
notes:
  - [SENTINEL_CLIENTS_UNRESTRICTED, redis_sentinel_password]
