# The file is correct, so only the running server changes.
state: {running: {maxmemory: '1'}}
steps:
  - [REDIS_SET_CONFIG, [maxmemory, 1, 268435456]]
