hosts:
  a:
    says:
      redis_backup:
        repository: s3:https://s3.example.net/cistern/cache
        password: geheim-geheim-1
errors:
  - [VAR_PASSWORD_TOO_SHORT, redis_backup, password, 15, 16, '[a]']
