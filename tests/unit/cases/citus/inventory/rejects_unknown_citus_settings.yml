# PostgreSQL rejects unknown names of its own, but accepts any name with the prefix of an extension.
common: {citus_version: '13.2'}
hosts: {c: {says: {citus_config: {citus.shard_cuont: 8, columnar.compresion: zstd, citus.zzz: 1, wrok_mem: 4MB, pg_stat_statements.max: 10}}}}
errors:
  - [CITUS_SETTING_UNKNOWN, citus.shard_cuont, citus_config, citus.shard_count, '[c]']
  - [CITUS_SETTING_UNKNOWN, columnar.compresion, citus_config, columnar.compression, '[c]']
  - [CITUS_SETTING_UNKNOWN, citus.zzz, citus_config, '[c]']
