hosts:
  a:
    says:
      redis_backup:
        repository: sftp:backup@vault:/srv/cache
        password: geheim-geheim-geheim
errors:
  - [VAR_MISSING_KEY, redis_backup, ssh_key, '[a]']
  - [VAR_MISSING_KEY, redis_backup, known_hosts, '[a]']
