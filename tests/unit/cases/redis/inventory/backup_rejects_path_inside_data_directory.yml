hosts:
  a: {says: {redis_backup: {repository: /var/lib/redis/backup, password: geheim-geheim-geheim}}}
  b:
    says:
      redis_deployment: sessions
      redis_data_dir: /srv/redis/
      redis_backup: {repository: /srv/./redis, password: geheim-geheim-geheim}
errors:
  - [BACKUP_PATH_IN_DATA_DIR, redis_backup, /var/lib/redis/backup, /var/lib/redis, '[a]']
  - [BACKUP_PATH_IN_DATA_DIR, redis_backup, /srv/./redis, /srv/redis/, '[b]']
warnings:
  - [BACKUP_REPOSITORY_LOCAL, cache, /var/lib/redis/backup, '[a]']
  - [BACKUP_REPOSITORY_LOCAL, sessions, /srv/./redis, '[b]']
