hosts:
  a:
    says:
      citus_backup:
        repository: {type: sftp, sftp-host: vault, sftp-host-user: chat, sftp-host-port: 2222, path: /srv/chat}
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: vault ssh-ed25519 AAAA
