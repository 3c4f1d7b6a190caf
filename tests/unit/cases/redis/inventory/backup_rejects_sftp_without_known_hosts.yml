hosts:
  a:
    says:
      redis_backup:
        repository: sftp:backup@vault:/srv/cache
        ssh_key: geheim-key
        password: geheim-geheim-geheim
errors:
  - [VAR_MISSING_KEY, redis_backup, known_hosts, '[a]']
