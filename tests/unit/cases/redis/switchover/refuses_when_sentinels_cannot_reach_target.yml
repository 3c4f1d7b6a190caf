want: {target: r2}
have:
  sentinels:
    s1: {knows: {r2: {flags: [s_down, slave]}}}
    s2: {knows: {r2: {flags: [slave, disconnected]}}}
    s3: {knows: {r2: null}}
refused:
  - SWITCHOVER_NO_USABLE_SENTINEL
  - [SENTINEL_REPLICA_UNREACHABLE, redis3, redis2]
  - [SENTINEL_REPLICA_UNREACHABLE, redis2, redis2]
  - [SENTINEL_REPLICA_UNREACHABLE, redis1, redis2]
