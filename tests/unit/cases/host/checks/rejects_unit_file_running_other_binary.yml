redis:
  a: {found: {units: {redis-server.service: {path: /etc/systemd/system/redis-server.service, program: /opt/redis-server}}}}
  b: {found: {units: {redis-server.service: {path: /etc/systemd/system/redis-server.service, program: /usr/bin/redis-server}}}}
errors:
  - [UNIT_FILE_OVERRIDDEN, redis_instance, a, /etc/systemd/system/redis-server.service, /opt/redis-server, redis-server.service]
