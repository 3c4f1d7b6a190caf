redis:
  a:
    says: {redis_instance: new}
    found: {listeners: [{process: {unit: redis-server@old.service, directory: /var/lib/redis/old}}]}
errors:
  - [HOST_PORT_IN_USE, redis_port, 6379, a, redis-server@old.service, /usr/bin/redis-server, /var/lib/redis/old,
     systemctl disable --now redis-server@old.service]
