---
# A local directory keeps the lab small. In production, store backups on another machine.
redis_backup:
  repository: /srv/backup
  password: lab-only-redis-backup-password
