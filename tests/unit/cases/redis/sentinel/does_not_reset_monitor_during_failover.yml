spec: {phase: forget}
state: {blocked: {cache: {code: SOME_PROBLEM, problem: why}}, known: {cache: {replicas: [10.0.0.9 6379], sentinels: []}}}
steps: []
notes:
  - [SENTINEL_UNKNOWN_REPLICA, 10.0.0.9 6379, cache]
