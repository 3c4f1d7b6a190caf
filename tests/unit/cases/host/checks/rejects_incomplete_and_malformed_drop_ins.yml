redis:
  a: {found: {overrides: {redis-server.service: {exec_start: [{path: /etc/o.conf, value: ''}]}}}}
  b: {found: {overrides: {redis-server.service: {exec_start: [{path: /etc/o.conf, value: /usr/bin/redis-server}]}}}}
  c: {found: {overrides: {redis-server.service: {exec_start: [{path: /etc/o.conf, value: /usr/bin/redis-server --port 1}]}}}}
  d:
    found:
      overrides: {redis-server.service: {exec_start: [{path: /etc/o.conf, value: '/usr/bin/redis-server /etc/redis/redis.conf --hz "2'}]}}
  e:
    found:
      overrides:
        redis-server.service:
          exec_start: [{path: /etc/o.conf, value: /usr/bin/redis-server /etc/redis/redis.conf daemonize yes --port 1 --port 2}]
  f:
    found:
      overrides:
        redis-server.service:
          exec_start: [{path: /etc/o.conf, value: '!!/usr/bin/redis-server /etc/redis/redis.conf --include /etc/x --masterauth'}]
  g:
    found:
      overrides:
        redis-server.service:
          exec_start: [{path: /etc/o.conf, value: /usr/bin/redis-server /etc/redis/redis.conf}]
          user: [{path: /etc/o.conf, value: redis}, {path: /etc/p.conf, value: root}]
errors:
  - [UNIT_PROGRAM_OVERRIDDEN, /etc/o.conf, redis-server.service, [a, /usr/bin/redis-server]]
  - [UNIT_CONFIG_FILE_OVERRIDDEN, /etc/o.conf, redis-server.service, [b, /etc/redis/redis.conf]]
  - [UNIT_CONFIG_FILE_OVERRIDDEN, /etc/o.conf, redis-server.service, [c, /etc/redis/redis.conf]]
  - [UNIT_OPTIONS_OVERRIDDEN, /etc/o.conf, d, redis-server.service, --hz "2, hz, redis_config]
  - [UNIT_OPTIONS_OVERRIDDEN, /etc/o.conf, e, redis-server.service, daemonize yes --port 1 --port 2, redis_port]
  - [UNIT_OPTIONS_OVERRIDDEN, /etc/o.conf, f, redis-server.service, --include /etc/x --masterauth, 'redis_config, redis_password']
  - [UNIT_USER_OVERRIDDEN, /etc/p.conf, redis-server.service, [g, root, redis]]
