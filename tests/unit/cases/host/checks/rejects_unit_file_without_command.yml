redis:
  a: {found: {units: {redis-server.service: {path: /etc/systemd/system/redis-server.service, program: ''}}}}
errors:
  - [UNIT_FILE_OVERRIDDEN, redis_instance, a, /etc/systemd/system/redis-server.service, redis-server.service]
