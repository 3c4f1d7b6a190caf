hosts:
  h0:
    says:
      redis_deployment: of-h0
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h0
        password: geheim-geheim-geheim
        schedule: '*-*-* 03:15'
  h1:
    says:
      redis_deployment: of-h1
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h1
        password: geheim-geheim-geheim
        verify: Mon..Fri 04:00
  h2:
    says:
      redis_deployment: of-h2
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h2
        password: geheim-geheim-geheim
        schedule: hourly
  h3:
    says:
      redis_deployment: of-h3
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h3
        password: geheim-geheim-geheim
        verify: '*:0/15'
  h4:
    says:
      redis_deployment: of-h4
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h4
        password: geheim-geheim-geheim
        schedule: Sat 02:00 UTC
  h5:
    says:
      redis_deployment: of-h5
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h5
        password: geheim-geheim-geheim
        verify: Sunday
  h6:
    says:
      redis_deployment: of-h6
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h6
        password: geheim-geheim-geheim
        schedule: Mon,Thursday 22:30:00 Europe/Berlin
  h7:
    says:
      redis_deployment: of-h7
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h7
        password: geheim-geheim-geheim
        verify: '*-*-1,15 00:00'
  h8:
    says:
      redis_deployment: of-h8
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h8
        password: geheim-geheim-geheim
        schedule: '2027-*-* 01..05:00'
  h9:
    says:
      redis_deployment: of-h9
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h9
        password: geheim-geheim-geheim
        verify: '*-02~03 04:00'
  h10:
    says:
      redis_deployment: of-h10
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h10
        password: geheim-geheim-geheim
        schedule: quarterly
  h11:
    says:
      redis_deployment: of-h11
      redis_backup:
        repository: s3:https://s3.example.net/cistern/h11
        password: geheim-geheim-geheim
        verify: daily UTC
