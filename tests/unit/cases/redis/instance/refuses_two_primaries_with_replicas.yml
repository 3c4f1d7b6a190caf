# The inventory cannot determine which primary has the valid data.
deployment:
  seen: {nodes: {10.0.0.3 6379: {role: primary, of: null, replicas: [10.0.0.2 6379]}}}
refused: [REDIS_MULTIPLE_PRIMARIES, cache, [a, c]]
