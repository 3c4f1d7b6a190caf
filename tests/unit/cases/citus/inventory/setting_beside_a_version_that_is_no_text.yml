# what a version has is asked of one that can be read
hosts: {c: {says: {citus_version: 13.2, citus_config: {citus.enable_stat_counters: true}}}}
errors:
  - [VAR_WRONG_TYPE, citus_version, '13.2', '[c]']
