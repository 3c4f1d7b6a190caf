hosts: {a: {observed: {installed_flavor: valkey}}}
errors:
  - [REDIS_FLAVOR_MISMATCH, '[a]']
