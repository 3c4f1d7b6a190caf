common: {postgresql_version: '16', citus_version: '12.0'}
hosts: {c: }
errors:
  - [CITUS_POSTGRESQL_UNSUPPORTED, postgresql_version, '12.0', '14, 15', 16, citus_version 12.1, '13.4', '14.0', '[c]']
