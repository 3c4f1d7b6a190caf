hosts:
  a:
    says:
      citus_data_dir: /srv/chat/
      citus_backup: {repository: {path: /srv/chat-backup}, password: geheim-geheim-geheim}
