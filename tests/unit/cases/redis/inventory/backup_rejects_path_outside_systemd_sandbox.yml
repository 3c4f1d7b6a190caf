hosts:
  a:
    says:
      redis_backup:
        repository: /home/backup
        password: geheim-geheim-geheim
errors:
  - [BACKUP_PATH_OUTSIDE_SANDBOX, redis_backup, /home, /srv/backup, '[a]']
warnings:
  - [BACKUP_REPOSITORY_LOCAL, cache, /home/backup, '[a]']
