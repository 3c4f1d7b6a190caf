hosts: {c: {says: {citus_version: '14.2', postgresql_version: '19', citus_config: {citus.shard_cuont: 8, citus.zzz: 1}}}}
errors:
  - [CITUS_SETTING_UNKNOWN, citus.shard_cuont, citus.shard_count, '[c]']
warnings:
  - [CITUS_SETTING_UNKNOWN, citus.zzz, citus_config, '[c]']
