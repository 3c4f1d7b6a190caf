redis:
  a: {found: {listeners: [{process: {unit: r.service, program: /usr/bin/redis-check-rdb, name: /usr/bin/redis-server}}]}}
  b: {found: {listeners: [{process: {unit: r.service, program: '', name: redis-server, directory: ''}}]}}
  c: {found: {listeners: [{process: {unit: r.service, program: '', name: '', directory: /}}]}}
errors:
  - [HOST_PORT_IN_USE, redis_port, 6379, a, r.service, /usr/bin/redis-server, systemctl disable --now r.service]
  - [HOST_PORT_IN_USE, redis_port, 6379, b, r.service, redis-server, systemctl disable --now r.service]
  - [HOST_PORT_IN_USE, redis_port, 6379, c, r.service, systemctl disable --now r.service]
