hosts: {a: {machine: 10.0.0.1}}
sentinel_hosts: {d: {machine: 10.0.0.4, says: {redis_sentinel_deployments: [cache]}}}
errors:
  - [SENTINEL_DEPLOYMENT_UNKNOWN, redis_sentinel_deployments, redis_mode, cache, '[d]']
