redis:
  a:
    origins: [redis_port]
    says: {redis_port: "6379"}
    found:
      enabled_servers:
        - {unit: redis.service, program: /usr/local/bin/redis-server, conf: /etc/redis/6379.conf, port: 6379, addresses: ['*'], directory: /srv/redis}
        - {unit: other.service, program: /usr/bin/redis-server, conf: /etc/other.conf, port: 6400, addresses: ['*'], directory: /var/lib/redis}
        - {unit: apart.service, program: /usr/bin/redis-server, conf: /etc/apart.conf, port: 6379, addresses: [127.0.0.9], directory: /srv/apart}
errors:
  - [HOST_CONFLICT_AT_BOOT, redis_port, 'hosts.yml:1', 6379, a, redis.service, /usr/local/bin/redis-server /etc/redis/6379.conf,
     systemctl disable redis.service]
  - [HOST_CONFLICT_AT_BOOT, redis_data_dir, /var/lib/redis, a, other.service, /usr/bin/redis-server /etc/other.conf,
     systemctl disable other.service]
