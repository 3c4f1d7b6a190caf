# The drop-in is reported only if the unit file runs the packaged binary.
redis:
  a:
    found:
      overrides:
        redis-server.service:
          unit_file: {path: /etc/systemd/system/redis-server.service, value: /opt/redis-server}
          exec_start: [{path: /etc/o.conf, value: /usr/bin/redis-server /etc/own}]
  b:
    found:
      overrides:
        redis-server.service:
          unit_file: {path: /etc/systemd/system/redis-server.service, value: /usr/bin/redis-server}
          exec_start: [{path: /etc/o.conf, value: /usr/bin/redis-server /etc/own}]
errors:
  - [UNIT_FILE_OVERRIDDEN, redis_instance, a, /etc/systemd/system/redis-server.service, /opt/redis-server, redis-server.service]
  - [UNIT_CONFIG_FILE_OVERRIDDEN, /etc/o.conf, redis-server.service, [b, /etc/own, /etc/redis/redis.conf]]
