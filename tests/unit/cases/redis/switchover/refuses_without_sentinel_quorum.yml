have: {sentinels: {s1: {quorum: NOQUORUM 1 usable}, s2: {answers: false, why: no route}, s3: {primary: null}}}
refused:
  - SWITCHOVER_NO_USABLE_SENTINEL
  - [SENTINEL_MONITOR_MISSING, redis3, cache]
  - [SENTINEL_UNREACHABLE, redis2, no route]
  - [SENTINEL_NO_QUORUM, redis1, NOQUORUM 1 usable]
