hosts:
  a:
    says:
      redis_backup:
        repository: /var/lib/redis-backup
        password: geheim-geheim-geheim
warnings:
  - [BACKUP_REPOSITORY_LOCAL, cache, /var/lib/redis-backup, '[a]']
