hosts:
  a:
    says:
      citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-geheim, keep: {differential: 7}}
errors:
  - [VAR_MISSING_KEY, citus_backup, keep, '[a]']
