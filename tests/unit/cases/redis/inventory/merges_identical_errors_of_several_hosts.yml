hosts:
  a: {says: {redis_config: {hz: fast}}}
  b: {says: {redis_config: {hz: fast}}}
errors:
  - [VAR_WRONG_TYPE, hz, redis_config, fast]
