hosts:
  a:
    says:
      redis_deployment: cache
      redis_backup:
        repository: sftp:cache@vault:all
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: vault ssh-ed25519 AAAA
  b:
    says:
      redis_deployment: sessions
      redis_backup:
        repository: sftp:sessions@vault:all
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: vault ssh-ed25519 AAAA
  c:
    says:
      redis_deployment: third
      redis_backup:
        repository: sftp://sessions@vault//all
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: vault ssh-ed25519 AAAA
  d:
    says:
      redis_deployment: fourth
      redis_backup:
        repository: sftp://sessions@vault:2222//all
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: vault ssh-ed25519 AAAA
