hosts:
  c:
    says: {citus_bind: 127.0.0.1, citus_config: [work_mem], citus_auto_rebalance: maybe, citus_port: many, postgresql_version: 17,
           citus_version: 13.2, citus_client_networks: 10.0.0.0/8, citus_hba: [all], citus_tables: [users]}
errors:
  - [VAR_WRONG_TYPE, postgresql_version, 17, '[c]']
  - [VAR_WRONG_TYPE, citus_version, '13.2', '[c]']
  - [VAR_WRONG_TYPE, citus_port, many, '[c]']
  - [VAR_WRONG_TYPE, citus_bind, '[c]']
  - [VAR_WRONG_TYPE, citus_client_networks, '[c]']
  - [VAR_WRONG_TYPE, citus_tables, '[c]']
  - [VAR_WRONG_TYPE, citus_auto_rebalance, maybe, '[c]']
  - [VAR_WRONG_TYPE, citus_config, '[c]']
  - [VAR_WRONG_TYPE, citus_hba, '[c]']
warnings: [CITUS_CLIENTS_EMPTY]
