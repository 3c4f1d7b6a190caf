hosts:
  a:
    says:
      citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-geheim, keep: {full: 2, weekly: 7}}
errors:
  - [VAR_UNKNOWN_KEY, citus_backup, keep, weekly, '[a]']
