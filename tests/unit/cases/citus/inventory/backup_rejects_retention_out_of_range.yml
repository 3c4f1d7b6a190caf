hosts:
  a:
    says:
      citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-geheim, keep: {full: 0, differential: -1}}
errors:
  - [VAR_OUT_OF_RANGE, citus_backup, full, 0, '[a]']
  - [VAR_OUT_OF_RANGE, citus_backup, differential, '-1', '[a]']
