common: {redis_mode: cluster}
hosts:
  a: {machine: 10.0.0.1, says: {redis_flavor: valkey}}
  b: {machine: 10.0.0.2}
  c: {machine: 10.0.0.3}
  d: {machine: 10.0.0.4}
  e: {machine: 10.0.0.5}
  f: {machine: 10.0.0.6}
errors:
  - [REDIS_FLAVOR_INCOMPATIBLE, cache]
warnings:
  - [CLUSTER_BUS_UNPROTECTED]
