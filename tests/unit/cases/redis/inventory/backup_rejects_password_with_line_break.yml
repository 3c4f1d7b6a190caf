hosts:
  a:
    says:
      redis_backup:
        repository: s3:https://s3.example.net/cistern/cache
        password: "geheim-geheim\ngeheim"
errors:
  - [VAR_LINE_BREAK, redis_backup, password, '[a]']
