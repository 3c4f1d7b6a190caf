hosts:
  a:
    says:
      redis_backup:
        repository: s3:https://s3.example.net/cistern/cache
        password: geheim-geheim-geheim
        keep: {dayly: 7}
errors:
  - [VAR_UNKNOWN_KEY, redis_backup, keep, dayly, daily, '[a]']
