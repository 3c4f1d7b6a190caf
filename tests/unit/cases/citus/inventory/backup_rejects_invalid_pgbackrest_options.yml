hosts:
  a:
    says:
      citus_backup:
        repository: {type: gcs, gcs-bucket: backups}
        password: geheim-geheim-geheim
        options: {proces-max: 4, log-level-file: info, exclude: [a, b], repo1-path: /x}
errors:
  - [VAR_UNKNOWN_KEY, citus_backup, proces-max, process-max, '[a]']
  - [VAR_UNKNOWN_KEY, citus_backup, log-level-file, '[a]']
  - [BACKUP_OPTION_VALUE_INVALID, citus_backup, exclude, '[a]']
  - [VAR_UNKNOWN_KEY, citus_backup, repo1-path, spool-path, '[a]']
