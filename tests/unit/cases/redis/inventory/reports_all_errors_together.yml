hosts:
  a:
    origins: [redis_port]
    says: {redis_password: short, redis_port: 70000, redis_confg: {}, redis_config: {maxmemroy: 1gb, timeout: -1}}
errors:
  - [VAR_UNKNOWN, redis_confg, redis_config, '[a]']
  - [VAR_PASSWORD_TOO_SHORT, redis_password, 5, 16, '[a]']
  - [VAR_OUT_OF_RANGE, redis_port, 'hosts.yml:1', [1, 65535, 70000], '[a]']
  - [REDIS_DIRECTIVE_UNKNOWN, maxmemroy, redis_config, maxmemory, '[a]']
  - [VAR_OUT_OF_RANGE, timeout, redis_config, [0, 2147483647, -1], '[a]']
