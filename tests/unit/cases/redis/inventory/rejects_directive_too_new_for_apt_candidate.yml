hosts: {a: {says: {redis_config: {latency-tracking: false}}, facts: {offered: '5:6.0.16-1ubuntu1'}}}
errors:
  - [REDIS_DIRECTIVE_TOO_NEW, latency-tracking, redis_config, ['7.0', '6.0'], '[a]']
