# The inventory cannot determine which primary has the valid data.
deployment:
  view: {nodes: {10.0.0.3 6379: {role: primary, upstream: null, replicas: [10.0.0.2 6379]}}}
refused: [REDIS_MULTIPLE_PRIMARIES, cache, [a, c]]
