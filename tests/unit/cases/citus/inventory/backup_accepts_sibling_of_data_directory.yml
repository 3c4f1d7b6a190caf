hosts:
  a:
    says:
      citus_data_dir: /srv/chat/
      citus_backup: {repository: {path: /srv/chat-backup}, password: geheim-geheim-geheim}
warnings:
  - [BACKUP_REPOSITORY_LOCAL, citus_backup, /srv/chat-backup]
