redis:
  a: {found: {listeners: [{suspects: [else.service, redis-server.service]}]}}
  b: {found: {listeners: [{suspects: []}]}}
errors:
  - [HOST_PORT_IN_USE, redis_port, 6379, b, redis]
