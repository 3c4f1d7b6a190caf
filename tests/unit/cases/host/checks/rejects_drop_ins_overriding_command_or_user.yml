# Command-line options override every configuration file.
redis:
  a:
    found:
      overrides:
        redis-server.service:
          exec_start:
            - path: /etc/systemd/system/redis-server.service.d/o.conf
              value: /usr/bin/redis-server /etc/redis/redis.conf --supervised systemd --daemonize no --maxclients
                100 --port 7000 --requirepass "a b"
          user: []
  b:
    found:
      overrides:
        redis-server.service:
          exec_start:
            - path: /etc/o.conf
              value: /opt/redis /etc/redis/redis.conf
  c:
    found:
      overrides:
        redis-server.service:
          exec_start:
            - path: /etc/o.conf
              value: -/usr/bin/redis-server /etc/own
  d:
    found:
      overrides:
        redis-server.service:
          exec_start:
            - path: ''
              value: ''
            - path: /etc/o.conf
              value: x
  e:
    found:
      overrides:
        redis-server.service:
          exec_start: []
          user:
            - path: /etc/o.conf
              value: bob
  f:
    found:
      overrides:
        redis-server.service:
          user:
            - path: /etc/o.conf
              value: redis
          exec_start:
            - path: /etc/o.conf
              value: /usr/bin/redis-server /etc/redis/redis.conf --supervised systemd --daemonize no
  g:
    found:
      overrides:
        redis-server.service:
          exec_start:
            - path: /etc/o.conf
              value: /usr/bin/redis-server /etc/redis/redis.conf --daemonize yes $MORE
  h:
    found:
      overrides:
        redis-server.service:
          exec_start:
            - path: /etc/o.conf
              value: /usr/bin/numactl --interleave=all /usr/bin/redis-server /etc/redis/redis.conf --supervised systemd
  i:
    found:
      overrides:
        redis-server.service:
          exec_start:
            - path: /etc/o.conf
              value: /usr/bin/redis-server /etc/redis/redis.conf --user x on >geheim --sentinel auth-pass y geheim
errors:
  - [UNIT_OPTIONS_OVERRIDDEN, /etc/systemd/system/redis-server.service.d/o.conf, a, redis-server.service,
     --maxclients 100 --port 7000 --requirepass (hidden), maxclients, 'redis_config, redis_port, redis_password']
  - [UNIT_PROGRAM_OVERRIDDEN, /etc/o.conf, redis-server.service, [b, /opt/redis, /usr/bin/redis-server]]
  - [UNIT_CONFIG_FILE_OVERRIDDEN, /etc/o.conf, redis-server.service, [c, /etc/own, /etc/redis/redis.conf]]
  - [UNIT_EXECSTART_DUPLICATE, /etc/o.conf, d, redis-server.service, ExecStart]
  - [UNIT_USER_OVERRIDDEN, /etc/o.conf, redis-server.service, [e, bob, redis]]
  - [UNIT_OPTIONS_OVERRIDDEN, /etc/o.conf, g, redis-server.service, --daemonize yes $MORE]
  - [UNIT_OPTIONS_OVERRIDDEN, /etc/o.conf, i, redis-server.service, --user (hidden) --sentinel (hidden), user, 'redis_config, sentinel',
     redis_config]
