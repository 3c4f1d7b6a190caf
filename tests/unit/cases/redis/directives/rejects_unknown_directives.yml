versions: ['7.0', '8.0', null]
config: {maxmemroy: 1gb, MAXMEMORY: 1gb, max_clients: 5, nonsense: 1, sentinel: monitor a 127.0.0.1 6379 2, search.threads: 4}
errors:
  - [REDIS_DIRECTIVE_UNKNOWN, MAXMEMORY, maxmemory]
  - [REDIS_DIRECTIVE_UNKNOWN, max_clients, maxclients]
  - [REDIS_DIRECTIVE_UNKNOWN, maxmemroy, maxmemory]
  - [REDIS_DIRECTIVE_UNKNOWN, nonsense]
  - [REDIS_DIRECTIVE_UNKNOWN, search.threads]
  - [REDIS_DIRECTIVE_SENTINEL_ONLY, sentinel]
