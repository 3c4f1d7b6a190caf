spec: {target: r2}
state:
  monitors:
    s1: {replicas: {r2: {flags: [s_down, slave]}}}
    s2: {replicas: {r2: {flags: [slave, disconnected]}}}
    s3: {replicas: {r2: null}}
refused:
  - SWITCHOVER_NO_USABLE_SENTINEL
  - [SENTINEL_REPLICA_UNREACHABLE, redis3, redis2]
  - [SENTINEL_REPLICA_UNREACHABLE, redis2, redis2]
  - [SENTINEL_REPLICA_UNREACHABLE, redis1, redis2]
