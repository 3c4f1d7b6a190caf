common: {redis_password: long.enough.for.all, redis_mode: sentinel}
hosts:
  a: {machine: 10.0.0.1}
  b: {machine: 10.0.0.2, says: {redis_host_config: {replica-priority: 1, replica-announced: 'yes'}}}
  c: {machine: 10.0.0.3, says: {redis_host_config: {replica-priority: 0}}}
