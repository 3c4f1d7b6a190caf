hosts:
  a:
    says:
      redis_backup:
        repository: s3:https://s3.example.net/cistern/cache
        password: geheim-geheim-geheim
        schedule: 22:30
errors:
  - [VAR_WRONG_TYPE, redis_backup, schedule, '[a]']
