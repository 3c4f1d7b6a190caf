hosts:
  a:
    says:
      redis_backup:
        repository: s3:https://s3.example.net/cistern/cache
        password: 12345678901234567890
errors:
  - [VAR_WRONG_TYPE, redis_backup, password, '[a]']
