redis:
  a: {found: {listeners: [{process: {unit: user@1000.service, program: /usr/bin/rootlessport}}]}}
errors:
  - [HOST_PORT_IN_USE, redis_port, 6379, a, user@1000.service, /usr/bin/rootlessport, docker ps --filter publish=6379]
