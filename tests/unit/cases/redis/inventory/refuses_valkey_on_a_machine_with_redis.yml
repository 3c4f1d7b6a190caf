hosts: {a: {says: {redis_flavor: valkey}, facts: {flavor: redis}}}
errors:
  - [REDIS_FLAVOR_MISMATCH, '[a]']
