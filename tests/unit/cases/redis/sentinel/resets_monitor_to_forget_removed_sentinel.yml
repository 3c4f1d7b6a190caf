spec: {phase: forget}
state: {known: {cache: {replicas: [10.0.0.2 6379], sentinels: [10.0.0.2 26379, 10.0.0.9 26379]}}}
phases: [forget]
steps:
  - [SENTINEL_RESET_MONITOR, 10.0.0.9 26379, cache]
notes:
  - [SENTINEL_UNKNOWN_PEER, 10.0.0.9 26379, cache]
observed: [cache]
