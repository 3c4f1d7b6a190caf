# Settings are only checked against a valid version.
hosts: {c: {says: {citus_version: 13.2, citus_config: {citus.enable_stat_counters: true}}}}
errors:
  - [VAR_WRONG_TYPE, citus_version, '13.2', '[c]']
