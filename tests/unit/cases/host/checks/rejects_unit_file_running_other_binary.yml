redis:
  a: {found: {overrides: {redis-server.service: {unit_file: {path: /etc/systemd/system/redis-server.service, value: /opt/redis-server}}}}}
  b: {found: {overrides: {redis-server.service: {unit_file: {path: /etc/systemd/system/redis-server.service, value: /usr/bin/redis-server}}}}}
errors:
  - [UNIT_FILE_OVERRIDDEN, redis_instance, a, /etc/systemd/system/redis-server.service, /opt/redis-server, redis-server.service]
