redis:
  a: {found: {overrides: {redis-server.service: {unit_file: {path: /etc/systemd/system/redis-server.service, value: ''}}}}}
errors:
  - [UNIT_FILE_OVERRIDDEN, redis_instance, a, /etc/systemd/system/redis-server.service, redis-server.service]
