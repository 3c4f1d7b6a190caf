hosts:
  c:
    says: {postgresql_version: '17.1', citus_version: '13', citus_cluster: main, citus_database: my-db, citus_user: 1st,
           citus_address: 10.0.0.1/24, citus_data_dir: data}
errors:
  - [VAR_INVALID_FORMAT, postgresql_version, '17.1', '[c]']
  - [VAR_INVALID_FORMAT, citus_version, 13, '[c]']
  - [VAR_INVALID_FORMAT, citus_database, my-db, '[c]']
  - [VAR_INVALID_FORMAT, citus_user, 1st, '[c]']
  - [VAR_INVALID_FORMAT, citus_address, 10.0.0.1/24, '[c]']
  - [VAR_INVALID_FORMAT, citus_data_dir, data, '[c]']
  - [CITUS_NAME_RESERVED, citus_cluster, '[c]']
