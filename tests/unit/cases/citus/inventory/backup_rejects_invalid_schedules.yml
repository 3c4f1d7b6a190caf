hosts:
  a:
    says:
      citus_backup:
        repository: {type: gcs, gcs-bucket: backups}
        password: geheim-geheim-geheim
        full: weakly
        differential: every day
        restore_point: ''
        verify: ' '
errors:
  - [VAR_INVALID_SCHEDULE, citus_backup, full, weakly, '[a]']
  - [VAR_INVALID_SCHEDULE, citus_backup, differential, every day, '[a]']
  - [VAR_INVALID_SCHEDULE, citus_backup, restore_point, '[a]']
  - [VAR_INVALID_SCHEDULE, citus_backup, verify, '[a]']
