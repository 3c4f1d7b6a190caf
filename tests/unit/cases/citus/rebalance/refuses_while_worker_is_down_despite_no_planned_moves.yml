# The moves cannot be computed without all workers.
have: {probes: {w1: {reachable: false, error: timed out}}}
refused:
  - [CITUS_NODE_UNREACHABLE, w1, timed out]
