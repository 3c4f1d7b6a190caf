hosts:
  c:
    origins: [citus_database, citus_config ssl, citus_tables, citus_config, citus_hba]
    says: {citus_database: Chat, citus_config: {ssl: false}, citus_tables: {users: {}}, citus_hba: [{}]}
errors:
  - [VAR_MISSING_KEY, citus_hba, 'hosts.yml:1', user, '[c]']
  - [VAR_INVALID_FORMAT, citus_database, 'hosts.yml:1', Chat, '[c]']
  - [CITUS_SETTING_MANAGED, ssl, citus_config, 'hosts.yml:1', '[c]']
  - [CITUS_DISTRIBUTION_COLUMN_REQUIRED, citus_tables, 'hosts.yml:1', users, '[c]']
