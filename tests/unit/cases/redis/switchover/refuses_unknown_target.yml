spec: {target: 192.0.2.99 6379}
refused:
  - [SWITCHOVER_UNKNOWN_TARGET, 192.0.2.99 6379, cache, [redis1, redis2, redis3]]
