common: {citus_group_config: {shared_preload_libraries: [citus, auto_explain]}}
hosts:
  a: {says: {citus_config: {shared_preload_libraries: 'pg_stat_statements, citus'}}}
  b: {says: {citus_config: {shared_preload_libraries: [pg_stat_statements]}}}
  c: {says: {citus_config: {shared_preload_libraries: []}}}
  d: {says: {citus_config: {shared_preload_libraries: }}}
  e: {says: {citus_config: {shared_preload_libraries: 'citus , pg_stat_statements'}}}
errors:
  - [CITUS_PRELOAD_NOT_FIRST, shared_preload_libraries, citus_config, '[a, b, c, d]']
