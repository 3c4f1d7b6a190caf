state:
  sentinels:
    s1: {quorum_error: NOQUORUM 1 usable}
    s2: {is_reachable: false, error: no route}
    s3: {primary: null}
refused:
  - SWITCHOVER_NO_USABLE_SENTINEL
  - [SENTINEL_MONITOR_MISSING, redis3, cache]
  - [SENTINEL_UNREACHABLE, redis2, no route]
  - [SENTINEL_NO_QUORUM, redis1, NOQUORUM 1 usable]
