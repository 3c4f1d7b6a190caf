# The baseline and the most common additions.
versions: ['6.0', '6.2.14', '5:7.0.15-1~deb12u5', '7.2', '7.4.1', '8.0.2', valkey 8.0.1, null]
config:
  timeout: 300
  maxmemory: 256mb
  maxmemory-policy: allkeys-lru
  save: ['900 1', '300 10', '60 10000']
  loglevel: notice
  appendonly: true
  appendfsync: everysec
  requirepass: 'sp ace "quo"te'' #hash back\slash ünï'
  client-output-buffer-limit: ['replica 256mb 64mb 60', 'pubsub 32mb 8mb 60']
  bind: [127.0.0.1, '::1']
  replica-priority: 100
  rename-command: ['FLUSHALL ""', 'KEYS keys-of-mine']
  oom-score-adj: false
  unixsocket: null
errors: []
