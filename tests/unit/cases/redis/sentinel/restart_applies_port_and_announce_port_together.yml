state: {settings: {port: ['26380']}, options: {announce-port: '26380'}}
steps:
  - [UNIT_RESTART, redis-sentinel.service, [port, 26380, 26379], [announce-port, 26380, 26379]]
phases: [restart]
observed: [cache]
