# A running server is reported for its port or directory, and not again as a conflict at boot.
redis:
  a:
    found:
      listeners: [{process: {unit: redis.service, program: /opt/redis-server}}]
      enabled_servers: [{unit: redis.service, program: /opt/redis-server, conf: /etc/6379.conf, port: 6379, addresses: ['*'], directory: ''}]
  b:
    found:
      servers: [{unit: redis.service, program: /opt/redis-server, directory: /var/lib/redis}]
      enabled_servers: [{unit: redis.service, program: /opt/redis-server, conf: /etc/6379.conf, port: 6379, addresses: ['*'], directory: ''}]
  c:
    found:
      enabled_servers: [{unit: redis.service, program: /opt/redis-server, conf: /etc/6400.conf, port: 6400, addresses: ['*'], directory: /srv}]
errors:
  - [HOST_PORT_IN_USE, redis_port, 6379, a, redis.service, /opt/redis-server, systemctl disable --now redis.service]
  - [HOST_DIRECTORY_IN_USE, redis_data_dir, /var/lib/redis, b, redis.service, /opt/redis-server, systemctl disable --now redis.service]
