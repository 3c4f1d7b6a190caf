versions: ['6.0', '8.0', null]
config: {port: 0}
errors:
  - [REDIS_NO_LISTENER, port, 0, tls-port, unixsocket]
