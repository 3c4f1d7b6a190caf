redis:
  a: {machine: m, says: {redis_mode: replication, redis_address: localhost, redis_bind: [127.0.0.1]}, found: {}}
