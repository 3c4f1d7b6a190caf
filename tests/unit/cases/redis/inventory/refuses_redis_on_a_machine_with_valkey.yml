hosts: {a: {facts: {flavor: valkey}}}
errors:
  - [REDIS_FLAVOR_MISMATCH, '[a]']
