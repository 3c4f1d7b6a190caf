common: {redis_password: long.enough.for.all, redis_mode: sentinel}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
sentinel_hosts: {d: {machine: 10.0.0.4, says: {redis_sentinel_deployments: [cash]}}}
errors:
  - [SENTINEL_DEPLOYMENT_UNKNOWN, redis_sentinel_deployments, redis_mode, cash, '[d]']
