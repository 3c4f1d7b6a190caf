redis:
  a: {says: {redis_bind: ['*']}, found: {listeners: [{address: 10.0.0.5, process: {unit: x.service, program: /x}}]}}
errors:
  - [HOST_PORT_IN_USE, redis_port, 6379, a, x.service, /x, systemctl disable --now x.service]
