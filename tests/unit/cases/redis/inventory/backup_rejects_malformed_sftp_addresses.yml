hosts:
  a:
    says:
      redis_deployment: of-a
      redis_backup:
        repository: sftp:backup@vault/srv/a
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: vault ssh-ed25519 AAAA
  b:
    says:
      redis_deployment: of-b
      redis_backup:
        repository: "sftp:backup@[2001:db8::1]:/srv/b"
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: vault ssh-ed25519 AAAA
  c:
    says:
      redis_deployment: of-c
      redis_backup:
        repository: sftp:backup:geheim@vault:/srv/c
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: vault ssh-ed25519 AAAA
  d:
    says:
      redis_deployment: of-d
      redis_backup:
        repository: sftp://backup@vault:2222
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: vault ssh-ed25519 AAAA
  e:
    says:
      redis_deployment: of-e
      redis_backup:
        repository: 'sftp:backup@vault:'
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: vault ssh-ed25519 AAAA
  f:
    says:
      redis_deployment: of-f
      redis_backup:
        repository: sftp://backup:geheim@vault//srv/f
        password: geheim-geheim-geheim
        ssh_key: geheim-key
        known_hosts: vault ssh-ed25519 AAAA
errors:
  - [BACKUP_SFTP_ADDRESS_INVALID, redis_backup, 'sftp:user@host:/path', 'sftp://user@host:port//path',
     'sftp:backup@vault/srv/a', '[a]']
  - [BACKUP_SFTP_ADDRESS_INVALID, redis_backup, 'sftp:user@host:/path', 'sftp://user@host:port//path',
     'sftp:backup@[2001:db8::1]:/srv/b', '[b]']
  - [BACKUP_SFTP_ADDRESS_INVALID, redis_backup, 'sftp:user@host:/path', 'sftp://user@host:port//path', 'sftp:vault:/srv/c',
     '[c]']
  - [BACKUP_SFTP_ADDRESS_INVALID, redis_backup, 'sftp:user@host:/path', 'sftp://user@host:port//path', 'sftp://vault:2222',
     '[d]']
  - [BACKUP_SFTP_ADDRESS_INVALID, redis_backup, 'sftp:user@host:/path', 'sftp://user@host:port//path', 'sftp:backup@vault:',
     '[e]']
  - [BACKUP_SFTP_ADDRESS_INVALID, redis_backup, 'sftp:user@host:/path', 'sftp://user@host:port//path', 'sftp://vault//srv/f',
     '[f]']
