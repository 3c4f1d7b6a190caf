hosts: {a: {says: {redis_config: {maxmemory-policy: allkeys-lrm}}, facts: {offered: '5:8.0.2-3'}}}
errors:
  - [VAR_INVALID_CHOICE, maxmemory-policy, allkeys-lrm, '[a]']
