hosts: {a: {says: {redis_flavor: valkey}, observed: {installed_flavor: redis}}}
errors:
  - [REDIS_FLAVOR_MISMATCH, '[a]']
