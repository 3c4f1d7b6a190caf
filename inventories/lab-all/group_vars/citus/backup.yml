---
# A local directory keeps the lab small. In production, store backups on another machine.
citus_backup:
  repository: {path: /srv/backup}
  password: lab-only-citus-backup-password
