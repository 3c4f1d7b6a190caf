common: {citus_version: '13.0.5'}
hosts: {c: {says: {citus_config: {citus.enable_stat_counters: true, citus.enable_recurring_outer_join_pushdown: true}}}}
errors:
  - [CITUS_SETTING_TOO_NEW, citus.enable_stat_counters, citus_config, '13.1', citus_version, 13.0.5, '[c]']
  - [CITUS_SETTING_TOO_NEW, citus.enable_recurring_outer_join_pushdown, citus_config, '13.2', citus_version, 13.0.5, '[c]']
