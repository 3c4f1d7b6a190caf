# it makes its own connections from the first address, and reaches nobody from that of loopback
have: {version: 6.0.16, running_version: 6.0.16, own: {sentinel-pass: ''}}
steps:
  - [UNIT_RESTART, redis-sentinel.service, [bind, 127.0.0.1 10.0.0.1, 10.0.0.1 127.0.0.1]]
phases: [restart]
