redis:
  a:
    origins: [redis_port]
    says: {redis_port: "6379"}
    found:
      listeners: [{process: {unit: redis.service, program: /usr/local/bin/redis-server, directory: /var/lib/redis}}]
      servers: [{unit: redis.service, program: /usr/local/bin/redis-server, directory: /var/lib/redis}]
errors:
  - [HOST_PORT_IN_USE, redis_port, 'hosts.yml:1', 6379, a, redis.service, /usr/local/bin/redis-server, /var/lib/redis,
     systemctl disable --now redis.service]
