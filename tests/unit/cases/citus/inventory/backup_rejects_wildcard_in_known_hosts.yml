hosts:
  a:
    says:
      citus_backup:
        repository: {type: sftp, sftp-host: vault, sftp-host-user: chat}
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: '* ssh-ed25519 AAAA'
errors:
  - [BACKUP_HOST_KEY_MISSING, citus_backup, known_hosts, vault, '[a]']
