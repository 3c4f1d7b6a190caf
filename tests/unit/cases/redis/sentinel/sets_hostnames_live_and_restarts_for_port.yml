# announce-port changes together with the port, at the restart.
state: {settings: {port: ['26380']}, options: {announce-port: '26380', announce-hostnames: 'yes'}}
steps:
  - [SENTINEL_SET_CONFIG, [announce-hostnames, 'yes', 'no']]
  - [UNIT_RESTART, redis-sentinel.service, [port, 26380, 26379], [announce-port, 26380, 26379]]
phases: [change, restart]
