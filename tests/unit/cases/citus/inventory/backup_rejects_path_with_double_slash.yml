hosts:
  a:
    says:
      citus_backup:
        repository: {type: gcs, gcs-bucket: backups, path: /production//chat}
        password: geheim-geheim-geheim
errors:
  - [VAR_INVALID_FORMAT, citus_backup, /production//chat, '[a]']
