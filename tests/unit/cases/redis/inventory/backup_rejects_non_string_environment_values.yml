hosts:
  a:
    says:
      redis_backup:
        repository: s3:https://s3.example.net/cistern/cache
        password: geheim-geheim-geheim
        environment: {AWS_ACCESS_KEY_ID: 1234567, B2_KEY: true}
errors:
  - [VAR_WRONG_TYPE, redis_backup, AWS_ACCESS_KEY_ID, '[a]']
  - [VAR_WRONG_TYPE, redis_backup, environment, B2_KEY, '[a]']
