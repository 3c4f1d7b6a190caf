state:
  decision: {primary: null, reason: {code: REDIS_MULTIPLE_PRIMARIES, problem: 'cache: redis1 and redis2'}}
refused:
  - [REDIS_MULTIPLE_PRIMARIES, cache, redis1, redis2]
