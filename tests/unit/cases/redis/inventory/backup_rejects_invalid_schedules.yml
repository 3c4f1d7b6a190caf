hosts:
  h0:
    says:
      redis_deployment: of-h0
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h0
        password: geheim-geheim-geheim
        schedule: every hour
  h1:
    says:
      redis_deployment: of-h1
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h1
        password: geheim-geheim-geheim
        schedule: houly
  h2:
    says:
      redis_deployment: of-h2
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h2
        password: geheim-geheim-geheim
        schedule: Monkey 04:00
  h3:
    says:
      redis_deployment: of-h3
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h3
        password: geheim-geheim-geheim
        schedule: 25 minutes
  h4:
    says:
      redis_deployment: of-h4
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h4
        password: geheim-geheim-geheim
        schedule: Mon 03
  h5:
    says:
      redis_deployment: of-h5
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h5
        password: geheim-geheim-geheim
        schedule: '@hourly'
  h6:
    says:
      redis_deployment: of-h6
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h6
        password: geheim-geheim-geheim
        schedule: 'hourly; daily'
  h7:
    says:
      redis_deployment: of-h7
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h7
        password: geheim-geheim-geheim
        schedule: ''
  h8:
    says:
      redis_deployment: of-h8
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h8
        password: geheim-geheim-geheim
        schedule: ' '
  h9:
    says:
      redis_deployment: of-h9
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h9
        password: geheim-geheim-geheim
        verify: weakly
  h10:
    says:
      redis_deployment: of-h10
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h10
        password: geheim-geheim-geheim
        verify: ' '
  h11:
    says:
      redis_deployment: of-h11
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h11
        password: geheim-geheim-geheim
        verify: 'weekly '
errors:
  - [VAR_INVALID_SCHEDULE, redis_backup, schedule, "'*-*-* 03:15'", "'every hour'", '[h0]']
  - [VAR_INVALID_SCHEDULE, redis_backup, schedule, "'*-*-* 03:15'", houly, '[h1]']
  - [VAR_INVALID_SCHEDULE, redis_backup, schedule, "'*-*-* 03:15'", "'Monkey 04:00'", '[h2]']
  - [VAR_INVALID_SCHEDULE, redis_backup, schedule, "'*-*-* 03:15'", "'25 minutes'", '[h3]']
  - [VAR_INVALID_SCHEDULE, redis_backup, schedule, "'*-*-* 03:15'", "'Mon 03'", '[h4]']
  - [VAR_INVALID_SCHEDULE, redis_backup, schedule, "'*-*-* 03:15'", "'@hourly'", '[h5]']
  - [VAR_INVALID_SCHEDULE, redis_backup, schedule, "'*-*-* 03:15'", "'hourly", "daily'", '[h6]']
  - [VAR_INVALID_SCHEDULE, redis_backup, schedule, "'*-*-* 03:15'", "''", '[h7]']
  - [VAR_INVALID_SCHEDULE, redis_backup, schedule, "'*-*-* 03:15'", '[h8]']
  - [VAR_INVALID_SCHEDULE, redis_backup, verify, "'*-*-* 03:15'", weakly, '[h9]']
  - [VAR_INVALID_SCHEDULE, redis_backup, verify, "'*-*-* 03:15'", '[h10]']
  - [VAR_INVALID_SCHEDULE, redis_backup, verify, "'*-*-* 03:15'", "'weekly '", '[h11]']
