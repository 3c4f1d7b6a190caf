hosts:
  a:
    says:
      citus_backup:
        repository: {type: gcs, gcs-bucket: [backups], gcs-key: "geheim\nx", gcs-endpoint: ' x', storage-tag: {a: b}, path: null}
        password: geheim-geheim-geheim
errors:
  - [BACKUP_OPTION_VALUE_INVALID, citus_backup, gcs-bucket, '[a]']
  - [BACKUP_OPTION_VALUE_INVALID, citus_backup, gcs-key, '[a]']
  - [BACKUP_OPTION_VALUE_INVALID, citus_backup, gcs-endpoint, '[a]']
  - [BACKUP_OPTION_VALUE_INVALID, citus_backup, storage-tag, '[a]']
  - [BACKUP_OPTION_VALUE_INVALID, citus_backup, path, '[a]']
