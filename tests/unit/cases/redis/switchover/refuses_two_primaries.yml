have: {primary: null, why: '[REDIS_MULTIPLE_PRIMARIES] cache: redis1 and redis2'}
refused:
  - [REDIS_MULTIPLE_PRIMARIES, cache, redis1, redis2]
