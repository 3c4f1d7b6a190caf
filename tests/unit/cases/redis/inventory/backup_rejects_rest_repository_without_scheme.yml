hosts:
  a:
    says:
      redis_backup:
        repository: rest:cistern:gehe@im@vault.example.net/cache
        password: geheim-geheim-geheim
errors:
  - [BACKUP_REPOSITORY_UNSUPPORTED, redis_backup, 'sftp:, rest:http://, rest:https://, s3:, swift:, b2:, azure:, gs:, rclone',
     'rest:vault.example.net/cache', '[a]']
