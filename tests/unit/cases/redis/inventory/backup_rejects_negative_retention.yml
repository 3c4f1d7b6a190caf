hosts:
  a:
    says:
      redis_backup:
        repository: s3:https://s3.example.net/cistern/cache
        password: geheim-geheim-geheim
        keep: {hourly: -1, daily: '-2', weekly: 4}
errors:
  - [VAR_OUT_OF_RANGE, redis_backup, hourly, -1, '[a]']
  - [VAR_OUT_OF_RANGE, redis_backup, daily, -2, '[a]']
