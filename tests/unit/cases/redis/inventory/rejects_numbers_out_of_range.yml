hosts:
  a: {says: {redis_port: 0, redis_oom_score_adjust: -1001, redis_memory_headroom_percent: -1, redis_rotate_grace_seconds: -5}}
  b: {says: {redis_port: 65536, redis_oom_score_adjust: 1001, redis_memory_headroom_percent: 301}}
errors:
  - [VAR_OUT_OF_RANGE, redis_port, [1, 65535, 0], '[a]']
  - [VAR_OUT_OF_RANGE, redis_oom_score_adjust, [-1000, 1000, -1001], '[a]']
  - [VAR_OUT_OF_RANGE, redis_memory_headroom_percent, [0, 300, -1], '[a]']
  - [VAR_OUT_OF_RANGE, redis_rotate_grace_seconds, [0, 604800, -5], '[a]']
  - [VAR_OUT_OF_RANGE, redis_port, [1, 65535, 65536], '[b]']
  - [VAR_OUT_OF_RANGE, redis_oom_score_adjust, [-1000, 1000, 1001], '[b]']
  - [VAR_OUT_OF_RANGE, redis_memory_headroom_percent, [0, 300, 301], '[b]']
