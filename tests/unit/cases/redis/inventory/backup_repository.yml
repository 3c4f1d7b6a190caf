backup_accepts_all_sftp_address_forms:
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

backup_accepts_path_that_only_resembles_home:
  hosts:
    a:
      says:
        redis_backup:
          repository: /homes/backup
          password: geheim-geheim-geheim
  warnings:
    - [BACKUP_REPOSITORY_LOCAL, cache, /homes/backup, '[a]']

backup_accepts_same_sftp_path_with_other_home_or_port:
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

backup_accepts_sibling_of_data_directory:
  hosts:
    a:
      says:
        redis_backup:
          repository: /var/lib/redis-backup
          password: geheim-geheim-geheim
  warnings:
    - [BACKUP_REPOSITORY_LOCAL, cache, /var/lib/redis-backup, '[a]']

backup_detects_shared_repository_across_sftp_address_forms:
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

backup_detects_shared_repository_despite_different_users:
  hosts:
    a:
      says:
        redis_deployment: cache
        redis_backup:
          repository: rest:https://cache:geheim@vault/all/
          password: geheim-geheim-geheim
    b:
      says:
        redis_deployment: sessions
        redis_backup:
          repository: rest:https://sessions:geheim-2@vault/all
          password: geheim-geheim-geheim
  errors:
    - [BACKUP_REPOSITORY_SHARED, cache, sessions, 'rest:https://vault/all']

backup_detects_shared_repository_despite_scheme_and_trailing_slash:
  hosts:
    a:
      says:
        redis_deployment: cache
        redis_backup:
          repository: s3:s3.example.net/cistern/
          password: geheim-geheim-geheim
    b:
      says:
        redis_deployment: sessions
        redis_backup:
          repository: s3:https://s3.example.net/cistern
          password: geheim-geheim-geheim
  errors:
    - [BACKUP_REPOSITORY_SHARED, cache, sessions, 's3:https://s3.example.net/cistern']

backup_normalizes_path_before_sandbox_check:
  hosts:
    a:
      says:
        redis_backup:
          repository: /srv/../var/tmp/
          password: geheim-geheim-geheim
  errors:
    - [BACKUP_PATH_OUTSIDE_SANDBOX, redis_backup, /var/tmp, /srv/backup, '[a]']
  warnings:
    - [BACKUP_REPOSITORY_LOCAL, cache, /srv/../var/tmp/, '[a]']

backup_rejects_empty_repository:
  hosts:
    a:
      says:
        redis_backup:
          repository: ''
          password: geheim-geheim-geheim
  errors:
    - [VAR_MISSING_KEY, redis_backup, repository, '[a]']

backup_rejects_local_repository_for_cluster:
  common:
    redis_mode: cluster
    redis_cluster_replicas: 0
    redis_backup: {repository: /srv/backup, password: geheim-geheim-geheim}
  hosts:
    a: {machine: 192.0.2.1}
    b: {machine: 192.0.2.2}
    c: {machine: 192.0.2.3}
  errors:
    - [BACKUP_REPOSITORY_NOT_SHARED, cache, /srv/backup]
  warnings:
    - [CLUSTER_NO_REPLICAS, cache]

backup_rejects_login_that_restic_would_log:
  hosts:
    a:
      says:
        redis_deployment: a
        redis_backup: {repository: 'rest:https://cistern:geheim/1@a/cache', password: geheim-geheim-geheim}
    b:
      says:
        redis_deployment: b
        redis_backup: {repository: 'rest:https://cistern:geheim%x@b/cache', password: geheim-geheim-geheim}
    c:
      says:
        redis_deployment: c
        redis_backup: {repository: 's3:https://key:geheim@c/cache', password: geheim-geheim-geheim}
    d:
      says:
        redis_deployment: d
        redis_backup: {repository: 'rest:https://cistern:geheim%2F1@d/cache', password: geheim-geheim-geheim}
  errors:
    - [BACKUP_REPOSITORY_LOGIN_INVALID, redis_backup, '[a, b]']
    - [BACKUP_REPOSITORY_LOGIN_INVALID, redis_backup, environment, '[c]']

backup_rejects_malformed_sftp_addresses:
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

backup_rejects_path_inside_data_directory:
  hosts:
    a: {says: {redis_backup: {repository: /var/lib/redis/backup, password: geheim-geheim-geheim}}}
    b:
      says:
        redis_deployment: sessions
        redis_data_dir: /srv/redis/
        redis_backup: {repository: /srv/./redis, password: geheim-geheim-geheim}
  errors:
    - [BACKUP_PATH_IN_DATA_DIR, redis_backup, /var/lib/redis/backup, /var/lib/redis, '[a]']
    - [BACKUP_PATH_IN_DATA_DIR, redis_backup, /srv/./redis, /srv/redis/, '[b]']
  warnings:
    - [BACKUP_REPOSITORY_LOCAL, cache, /var/lib/redis/backup, '[a]']
    - [BACKUP_REPOSITORY_LOCAL, sessions, /srv/./redis, '[b]']

backup_rejects_path_outside_systemd_sandbox:
  hosts:
    a:
      says:
        redis_backup:
          repository: /home/backup
          password: geheim-geheim-geheim
  errors:
    - [BACKUP_PATH_OUTSIDE_SANDBOX, redis_backup, /home, /srv/backup, '[a]']
  warnings:
    - [BACKUP_REPOSITORY_LOCAL, cache, /home/backup, '[a]']

backup_rejects_path_with_percent_sign:
  hosts:
    a:
      says:
        redis_backup:
          repository: /srv/100%/cache
          password: geheim-geheim-geheim
  errors:
    - [BACKUP_PATH_INVALID_CHARACTER, redis_backup, '[a]']
  warnings:
    - [BACKUP_REPOSITORY_LOCAL, cache, /srv/100%/cache, '[a]']

backup_rejects_relative_path:
  hosts:
    a:
      says:
        redis_backup:
          repository: backup/cache
          password: geheim-geheim-geheim
  errors:
    - [BACKUP_REPOSITORY_UNSUPPORTED, redis_backup, 'sftp:, rest:http://, rest:https://, s3:, swift:, b2:, azure:, gs:, rclone',
       backup/cache, '[a]']

backup_rejects_remote_repository_without_backend:
  hosts:
    a:
      says:
        redis_backup:
          repository: cistern:geheim@vault.example.net/cache
          password: geheim-geheim-geheim
  errors:
    - [BACKUP_REPOSITORY_UNSUPPORTED, redis_backup, 'sftp:, rest:http://, rest:https://, s3:, swift:, b2:, azure:, gs:, rclone',
       vault.example.net/cache, '[a]']

backup_rejects_repository_containing_another:
  hosts:
    a:
      says:
        redis_deployment: cache
        redis_backup:
          repository: /srv/backup/cache
          password: geheim-geheim-geheim
    b:
      says:
        redis_deployment: sessions
        redis_backup:
          repository: /srv/backup/
          password: geheim-geheim-geheim
  errors:
    - [BACKUP_REPOSITORY_SHARED, cache, sessions, /srv/backup/]
  warnings:
    - [BACKUP_REPOSITORY_LOCAL, cache, /srv/backup/cache, '[a]']
    - [BACKUP_REPOSITORY_LOCAL, sessions, /srv/backup/, '[b]']

backup_rejects_repository_inside_another:
  hosts:
    a:
      says:
        redis_deployment: cache
        redis_backup:
          repository: rest:https://vault/all
          password: geheim-geheim-geheim
    b:
      says:
        redis_deployment: sessions
        redis_backup:
          repository: rest:https://vault/all/sessions
          password: geheim-geheim-geheim
    c:
      says:
        redis_deployment: third
        redis_backup:
          repository: rest:https://vault/all2
          password: geheim-geheim-geheim
  errors:
    - [BACKUP_REPOSITORY_SHARED, cache, sessions, 'rest:https://vault/all/sessions', '[a, b]']

backup_rejects_repository_shared_by_two_deployments:
  hosts:
    a:
      says:
        redis_deployment: cache
        redis_backup:
          repository: s3:https://s3.example.net/cistern
          password: geheim-geheim-geheim
    b:
      says:
        redis_deployment: sessions
        redis_backup:
          repository: s3:https://s3.example.net/cistern
          password: geheim-geheim-geheim
  errors:
    - [BACKUP_REPOSITORY_SHARED, cache, sessions, 's3:https://s3.example.net/cistern']

backup_rejects_repository_with_space:
  hosts:
    a:
      says:
        redis_backup:
          repository: s3:https://s3.example.net/cistern cache
          password: geheim-geheim-geheim
  errors:
    - [BACKUP_PATH_INVALID_CHARACTER, redis_backup, '[a]']

backup_rejects_rest_repository_without_scheme:
  hosts:
    a:
      says:
        redis_backup:
          repository: rest:cistern:gehe@im@vault.example.net/cache
          password: geheim-geheim-geheim
  errors:
    - [BACKUP_REPOSITORY_UNSUPPORTED, redis_backup, 'sftp:, rest:http://, rest:https://, s3:, swift:, b2:, azure:, gs:, rclone',
       'rest:vault.example.net/cache', '[a]']

backup_rejects_sftp_without_known_hosts:
  hosts:
    a:
      says:
        redis_backup:
          repository: sftp:backup@vault:/srv/cache
          ssh_key: geheim-key
          password: geheim-geheim-geheim
  errors:
    - [VAR_MISSING_KEY, redis_backup, known_hosts, '[a]']

backup_rejects_sftp_without_ssh_key_and_known_hosts:
  hosts:
    a:
      says:
        redis_backup:
          repository: sftp:backup@vault:/srv/cache
          password: geheim-geheim-geheim
  errors:
    - [VAR_MISSING_KEY, redis_backup, ssh_key, '[a]']
    - [VAR_MISSING_KEY, redis_backup, known_hosts, '[a]']

backup_rejects_unsupported_backend:
  hosts:
    a:
      says:
        redis_backup:
          repository: ftp://cistern:geheim@vault.example.net/cache
          password: geheim-geheim-geheim
  errors:
    - [BACKUP_REPOSITORY_UNSUPPORTED, redis_backup, 'sftp:, rest:http://, rest:https://, s3:, swift:, b2:, azure:, gs:, rclone',
       'ftp://vault.example.net/cache', '[a]']

backup_reports_each_pair_of_deployments_sharing_repository:
  hosts:
    a:
      says:
        redis_deployment: cache
        redis_backup:
          repository: gs:cistern:/
          password: geheim-geheim-geheim
    b:
      says:
        redis_deployment: sessions
        redis_backup:
          repository: gs:cistern:/
          password: geheim-geheim-geheim
    c:
      says:
        redis_deployment: third
        redis_backup:
          repository: gs:cistern:/
          password: geheim-geheim-geheim
  errors:
    - [BACKUP_REPOSITORY_SHARED, cache, sessions, 'gs:cistern:/', '[a, b]']
    - [BACKUP_REPOSITORY_SHARED, cache, third, 'gs:cistern:/', '[a, c]']
    - [BACKUP_REPOSITORY_SHARED, sessions, third, 'gs:cistern:/', '[b, c]']

backup_requires_repository:
  hosts:
    a:
      says:
        redis_backup:
          password: geheim-geheim-geheim
  errors:
    - [VAR_MISSING_KEY, redis_backup, repository, '[a]']

backup_warns_of_local_repository:
  hosts:
    a:
      says:
        redis_backup:
          repository: /srv/backup
          password: geheim-geheim-geheim
  warnings:
    - [BACKUP_REPOSITORY_LOCAL, cache, /srv/backup, '[a]']
