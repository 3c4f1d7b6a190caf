hosts: {c: {says: {citus_version: '13', citus_config: {citus.enable_stat_counters: true}}}}
errors:
  - [VAR_INVALID_FORMAT, citus_version, 13, '[c]']
