# The drop-in is reported only if the unit file runs the packaged binary.
redis:
  a:
    found:
      units: {redis-server.service: {path: /etc/systemd/system/redis-server.service, program: /opt/redis-server}}
      overrides: {redis-server.service: {ExecStart: [{path: /etc/o.conf, value: /usr/bin/redis-server /etc/own}]}}
  b:
    found:
      units: {redis-server.service: {path: /etc/systemd/system/redis-server.service, program: /usr/bin/redis-server}}
      overrides: {redis-server.service: {ExecStart: [{path: /etc/o.conf, value: /usr/bin/redis-server /etc/own}]}}
errors:
  - [UNIT_FILE_OVERRIDDEN, redis_instance, a, /etc/systemd/system/redis-server.service, /opt/redis-server, redis-server.service]
  - [UNIT_CONFIG_FILE_OVERRIDDEN, /etc/o.conf, redis-server.service, [b, /etc/own, /etc/redis/redis.conf]]
