common: {postgresql_version: '18'}
hosts: {c: null, w: null}
errors:
  - [CITUS_POSTGRESQL_UNSUPPORTED, postgresql_version, '13.4', '15, 16, 17', 18, citus_version 14.0]
