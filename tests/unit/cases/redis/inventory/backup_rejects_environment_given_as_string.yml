hosts:
  a:
    says:
      redis_backup:
        repository: s3:https://s3.example.net/cistern/cache
        password: geheim-geheim-geheim
        environment: geheim=geheim
errors:
  - [VAR_WRONG_TYPE, redis_backup, environment, '[a]']
