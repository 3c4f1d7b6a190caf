hosts:
  c:
    origins: [citus_port]
    says: {citus_port: 70000, citus_password: short, citus_confg: {}, citus_config: {port: 1, citus.shard_cuont: 8}}
errors:
  - [VAR_UNKNOWN, citus_confg, citus_config, '[c]']
  - [VAR_PASSWORD_TOO_SHORT, citus_password, 5, 16, '[c]']
  - [VAR_OUT_OF_RANGE, citus_port, 'hosts.yml:1', 1, 65535, 70000, '[c]']
  - [CITUS_SETTING_MANAGED, port, citus_config, citus_port, '[c]']
  - [CITUS_SETTING_UNKNOWN, citus.shard_cuont, citus_config, citus.shard_count, '[c]']
