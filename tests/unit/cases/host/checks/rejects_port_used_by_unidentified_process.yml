redis:
  a: {found: {listeners: [{user: nobody, suspects: [else.service]}]}}
errors:
  - [HOST_PORT_IN_USE, redis_port, 6379, a, nobody]
