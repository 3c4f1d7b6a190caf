# An option with pgBackRest's repo1- prefix, a misspelled option, and an option of another repository type.
hosts:
  a:
    says:
      citus_backup:
        repository: {type: gcs, repo1-gcs-bucket: backups, gcs-bukcet: backups, s3-key: geheim-id, 1: x}
        password: geheim-geheim-geheim
errors:
  - [VAR_YAML_KEY_NOT_STRING, citus_backup, repository, 1, '[a]']
  - [VAR_UNKNOWN_KEY, citus_backup, repo1-gcs-bucket, gcs, gcs-bucket, '[a]']
  - [VAR_UNKNOWN_KEY, citus_backup, gcs-bukcet, gcs, gcs-bucket, '[a]']
  - [VAR_UNKNOWN_KEY, citus_backup, s3-key, gcs, gcs-key, '[a]']
  - [VAR_UNKNOWN_KEY, citus_backup, 1, gcs, '[a]']
  - [VAR_MISSING_KEY, citus_backup, gcs-bucket, gcs, '[a]']
