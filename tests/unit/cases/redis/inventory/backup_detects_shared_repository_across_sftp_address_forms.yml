hosts:
  a:
    says:
      redis_deployment: cache
      redis_backup:
        repository: sftp:cache@vault:/srv/all
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: vault ssh-ed25519 AAAA
  b:
    says:
      redis_deployment: sessions
      redis_backup:
        repository: sftp://sessions@vault:22//srv/all/
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: vault ssh-ed25519 AAAA
errors:
  - [BACKUP_REPOSITORY_SHARED, cache, sessions, 'sftp://vault:22//srv/all/']
