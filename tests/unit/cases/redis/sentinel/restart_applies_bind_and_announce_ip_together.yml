state: {settings: {bind: [127.0.0.1, 10.0.0.9]}, options: {announce-ip: 10.0.0.9}}
steps:
  - [UNIT_RESTART, redis-sentinel.service, [bind, 127.0.0.1 10.0.0.9, 127.0.0.1 10.0.0.1], [announce-ip, 10.0.0.9, 10.0.0.1]]
phases: [restart]
