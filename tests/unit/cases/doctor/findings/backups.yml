---
backup-repository-not-mounted:
  fires:
    have:
      db1: {citus_repository: {location: /mnt/backup, entries: [], unmounted: /mnt}}
    findings: [db1 BACKUP_REPOSITORY_NOT_MOUNTED]
    finding:
      evidence: [mount /mnt]
      fix: ''
  quiet:
    have:
      db1: {citus_repository: {location: /mnt/backup, entries: [db1], unmounted: ""}}

backup-repository-lost:
  fires:
    have:
      redis1: {redis_repository: {location: /mnt/backup, entries: [], was_used: true}}
    findings: [redis1 BACKUP_REPOSITORY_LOST]
    finding:
      evidence: ["cistern.core.redis -e cistern_confirm=cache:repository"]
      fix: ''
  quiet:
    have:
      redis1: {redis_repository: {location: /mnt/backup, entries: [key], was_used: true}}

backup-wal-gap:
  fires:
    have:
      db1: {citus: {backup: {gap: a WAL file is missing}}}
    findings: [db1 BACKUP_WAL_GAP, db1 CITUS_BACKUP_INCOMPLETE]
    finding:
      evidence: [a WAL file is missing]
      fix: ansible-playbook -i inventories/staging cistern.core.citus_backup
  quiet:
    have:
      db1: {citus: {backup: gone}}
