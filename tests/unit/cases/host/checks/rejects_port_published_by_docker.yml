redis:
  a: {found: {listeners: [{process: {unit: docker.service, program: /usr/bin/docker-proxy}}]}}
errors:
  - [HOST_PORT_IN_USE, redis_port, 6379, a, docker.service, /usr/bin/docker-proxy, docker ps --filter publish=6379]
