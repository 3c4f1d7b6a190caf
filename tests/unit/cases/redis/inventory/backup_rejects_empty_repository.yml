hosts:
  a:
    says:
      redis_backup:
        repository: ''
        password: geheim-geheim-geheim
errors:
  - [VAR_MISSING_KEY, redis_backup, repository, '[a]']
