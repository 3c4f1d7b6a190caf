common: {citus_config: {archive_mode: true, archive_command: /bin/true}}
hosts:
  a:
    origins: [citus_config archive_mode]
    says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-geheim}}
errors:
  - [CITUS_SETTING_MANAGED_BY_BACKUP, archive_mode, citus_config, 'hosts.yml:1', citus_backup, '[a]']
  - [CITUS_SETTING_MANAGED_BY_BACKUP, archive_command, citus_config, citus_backup, '[a]']
