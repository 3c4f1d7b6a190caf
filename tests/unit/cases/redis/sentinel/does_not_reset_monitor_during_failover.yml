want: {forget: true}
have: {blocked: {cache: why}, knows: {cache: {replica: [10.0.0.9 6379], sentinel: []}}}
steps: []
notes:
  - [SENTINEL_UNKNOWN_REPLICA, 10.0.0.9 6379, cache]
