redis:
  a: &of {says: {redis_mode: sentinel}}
sentinels:
  s:
    says: {redis_sentinel_bind: [203.0.113.7]}
    found:
      unbindable_addresses: [203.0.113.7]
      local_addresses: [10.0.0.7]
      listeners: [{port: 26379, address: 203.0.113.7, process: {unit: sentinel.service, program: /opt/redis-server}}]
errors:
  - [HOST_PORT_IN_USE, redis_sentinel_port, 26379, sentinel.service, /opt/redis-server, systemctl disable --now sentinel.service]
  - [HOST_ADDRESS_MISSING, redis_sentinel_bind, 'redis_sentinel_bind: [10.0.0.7]', [203.0.113.7, 10.0.0.7]]
