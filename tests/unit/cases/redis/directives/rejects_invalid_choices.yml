versions: ['7.0']
config:
  appendonly: maybe
  appendfsync: sometimes
  loglevel: nothing
  maxmemory-policy: LRU
  notify-keyspace-events: KEq
  shutdown-on-sigterm: save nosave
  tls-protocols: TLSv1.2,TLSv1.3
  appendfilename: a/b
errors:
  - [VAR_INVALID_FORMAT, appendfilename, a/b]
  - [VAR_INVALID_CHOICE, appendfsync, 'everysec, always, no', sometimes]
  - [VAR_WRONG_TYPE, appendonly, maybe]
  - [VAR_INVALID_CHOICE, loglevel, 'debug, verbose, notice, warning', nothing]
  - [VAR_INVALID_CHOICE, maxmemory-policy,
     'volatile-lru, volatile-lfu, volatile-random, volatile-ttl, allkeys-lru, allkeys-lfu, allkeys-random, noeviction', LRU]
  - [VAR_INVALID_CHOICE, notify-keyspace-events, AKEg$lshzxetmdn, q]
  - [REDIS_DIRECTIVE_CONFLICT, shutdown-on-sigterm, nosave]
  - [VAR_INVALID_CHOICE, tls-protocols, 'TLSv1, TLSv1.1, TLSv1.2, TLSv1.3', 'TLSv1.2,TLSv1.3']
