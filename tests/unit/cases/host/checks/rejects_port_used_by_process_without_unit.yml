redis:
  a:
    found:
      listeners: [{process: {unit: session-3.scope, program: /opt/keydb-server, directory: /, name: keydb-server}}]
errors:
  - [HOST_PORT_IN_USE, redis_port, 6379, a, 7, /opt/keydb-server]
