# the file is right, so only the server is set back
have: {running: {maxmemory: '1'}}
steps:
  - [REDIS_SET_CONFIG, [maxmemory, 1, 268435456]]
