hosts:
  a:
    says:
      redis_backup:
        repository: rest:https://cistern:geheim@vault.example.net/cache/
        password: geheim-geheim-geheim
        environment: {AWS_ACCESS_KEY_ID: geheim-id, _own: '', X2: geheim-2}
        schedule: daily
        verify: ''
        keep: {last: 0, hourly: 0, daily: 1}
