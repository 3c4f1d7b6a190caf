hosts:
  a:
    says:
      redis_backup:
        repository: s3:https://s3.example.net/cistern/cache
        password: geheim-geheim-geheim
        retention: 7
errors:
  - [VAR_UNKNOWN_KEY, redis_backup, retention, '[a]']
