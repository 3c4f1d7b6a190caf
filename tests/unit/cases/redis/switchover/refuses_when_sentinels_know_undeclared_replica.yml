# Any Sentinel could promote it, and the switchover cannot wait for it to catch up.
state:
  monitors:
    s1: {replicas: {192.0.2.99 6379: {priority: 100, age: 500, flags: [slave]}}}
    s2: {replicas: {192.0.2.99 6379: {priority: 100, age: 500, flags: [slave]}}}
    s3: {replicas: {192.0.2.99 6379: {priority: 100, age: 500, flags: [slave]}}}
refused:
  - SWITCHOVER_NO_USABLE_SENTINEL
  - [SENTINEL_UNKNOWN_REPLICA, redis3, 192.0.2.99 6379]
  - [SENTINEL_UNKNOWN_REPLICA, redis2, 192.0.2.99 6379]
  - [SENTINEL_UNKNOWN_REPLICA, redis1, 192.0.2.99 6379]
