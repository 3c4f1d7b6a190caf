common: {postgresql_version: '13'}
hosts: {c: }
errors:
  - [CITUS_POSTGRESQL_UNSUPPORTED, postgresql_version, '13.4', '15, 16, 17', 13, '[c]']
