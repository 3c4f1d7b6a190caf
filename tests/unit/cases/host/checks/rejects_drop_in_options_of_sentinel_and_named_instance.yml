redis:
  b:
    says:
      redis_mode: sentinel
      redis_instance: x
    found:
      overrides:
        redis-server@x.service:
          exec_start:
            - path: /etc/o.conf
              value: /usr/bin/redis-server /etc/redis/redis-x.conf --hz 20
sentinels:
  a:
    says:
      redis_mode: sentinel
      redis_instance: x
    found:
      overrides:
        redis-sentinel.service:
          exec_start:
            - path: /etc/p.conf
              value: /usr/bin/redis-sentinel /etc/redis/sentinel.conf --port 5000
errors:
  - [UNIT_OPTIONS_OVERRIDDEN, /etc/o.conf, b, redis-server@x.service, --hz 20, hz, redis_config]
  - [UNIT_OPTIONS_OVERRIDDEN, /etc/p.conf, a, redis-sentinel.service, --port 5000, redis_sentinel_port]
