hosts:
  c:
    says:
      citus_config: {listen_addresses: '*', wal_level: replica}
      citus_group_config: {hba_file: /etc/hba}
      citus_host_config: {citus.local_hostname: me, output_plugin_libraries: citus}
errors:
  - [CITUS_SETTING_MANAGED, listen_addresses, citus_config, citus_bind, '[c]']
  - [CITUS_SETTING_MANAGED, wal_level, citus_config, '[c]']
  - [CITUS_SETTING_MANAGED, hba_file, citus_group_config, citus_hba, '[c]']
  - [CITUS_SETTING_MANAGED, citus.local_hostname, citus_host_config, citus_address, '[c]']
  - [CITUS_SETTING_MANAGED, output_plugin_libraries, citus_host_config, '[c]']
