hosts:
  a:
    says:
      citus_backup:
        repository:
          type: gcs
          gcs-bucket: backups
          cipher-pass: geheim-1
          cipher-type: none
          retention-full: 2
          host: vault
          host-user: chat
        password: geheim-geheim-geheim
errors:
  - [BACKUP_OPTION_MANAGED, citus_backup, cipher-pass, password, '[a]']
  - [BACKUP_OPTION_MANAGED, citus_backup, cipher-type, '[a]']
  - [BACKUP_OPTION_MANAGED, citus_backup, retention-full, '[a]']
  - [BACKUP_REPOSITORY_HOST_UNSUPPORTED, citus_backup, host, sftp, '[a]']
  - [BACKUP_REPOSITORY_HOST_UNSUPPORTED, citus_backup, host-user, sftp, '[a]']
