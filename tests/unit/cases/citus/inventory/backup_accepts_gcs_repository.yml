hosts:
  a:
    says:
      citus_backup:
        repository: {type: gcs, gcs-bucket: backups, gcs-key: /etc/gcs.json, bundle: true}
        password: geheim-geheim-geheim
