state: {known: {cache: {replicas: [10.0.0.2 6379, 10.0.0.9 6379], sentinels: [10.0.0.2 26379, 10.0.0.9 26379]}}}
steps: []
notes:
  - [SENTINEL_UNKNOWN_REPLICA, 10.0.0.9 6379, cache]
  - [SENTINEL_UNKNOWN_PEER, 10.0.0.9 26379, cache]
