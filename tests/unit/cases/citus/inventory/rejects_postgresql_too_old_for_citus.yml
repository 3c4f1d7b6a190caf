common: {postgresql_version: '14', citus_version: '13.2.1'}
hosts: {c: }
errors:
  - [CITUS_POSTGRESQL_UNSUPPORTED, postgresql_version, 13.2.1, '15, 16, 17', 14, citus_version 12.1, '[c]']
