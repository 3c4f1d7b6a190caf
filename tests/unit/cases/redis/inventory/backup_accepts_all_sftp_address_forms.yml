hosts:
  a:
    says:
      redis_deployment: of-a
      redis_backup:
        repository: sftp:backup@vault:/srv/a
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: vault ssh-ed25519 AAAA
  b:
    says:
      redis_deployment: of-b
      redis_backup:
        repository: sftp:vault:b
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: vault ssh-ed25519 AAAA
  c:
    says:
      redis_deployment: of-c
      redis_backup:
        repository: sftp://backup@vault.example.net:2222//srv/c
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: vault ssh-ed25519 AAAA
  d:
    says:
      redis_deployment: of-d
      redis_backup:
        repository: "sftp://backup@[2001:db8::1]//srv/d"
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: vault ssh-ed25519 AAAA
  e:
    says:
      redis_deployment: of-e
      redis_backup:
        repository: sftp://vault/e
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: vault ssh-ed25519 AAAA
