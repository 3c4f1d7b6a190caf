hosts:
  a: {says: {redis_port: 1, redis_oom_score_adjust: -1000, redis_memory_headroom_percent: 0}}
  b: {says: {redis_port: 65535, redis_oom_score_adjust: 1000, redis_memory_headroom_percent: 300}}
