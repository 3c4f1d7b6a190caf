hosts:
  a:
    says:
      redis_backup:
        repository: ftp://cistern:geheim@vault.example.net/cache
        password: geheim-geheim-geheim
errors:
  - [BACKUP_REPOSITORY_UNSUPPORTED, redis_backup, 'sftp:, rest:http://, rest:https://, s3:, swift:, b2:, azure:, gs:, rclone',
     'ftp://vault.example.net/cache', '[a]']
