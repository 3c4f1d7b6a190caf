hosts:
  a:
    origins: [redis_backup]
    says:
      redis_backup:
        repository: s3:https://s3.example.net/cistern/cache
errors:
  - [VAR_MISSING_KEY, redis_backup, 'hosts.yml:1', password, '[a]']
