hosts:
  a:
    says:
      redis_backup:
        repository: s3:https://s3.example.net/cistern/cache
        password: x
errors:
  - [VAR_PASSWORD_TOO_SHORT, redis_backup, password, 1, 16, '[a]']
