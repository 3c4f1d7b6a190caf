hosts:
  a:
    says:
      redis_backup:
        repository: /srv/../var/tmp/
        password: geheim-geheim-geheim
errors:
  - [BACKUP_PATH_OUTSIDE_SANDBOX, redis_backup, /var/tmp, /srv/backup, '[a]']
warnings:
  - [BACKUP_REPOSITORY_LOCAL, cache, /srv/../var/tmp/, '[a]']
