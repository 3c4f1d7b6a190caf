hosts:
  a:
    says:
      redis_backup:
        repository: /srv/backup
        password: geheim-geheim-geheim
warnings:
  - [BACKUP_REPOSITORY_LOCAL, cache, /srv/backup, '[a]']
