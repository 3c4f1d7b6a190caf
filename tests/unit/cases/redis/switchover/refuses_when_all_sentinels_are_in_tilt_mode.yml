have: {sentinels: {s1: {tilt: true}, s2: {tilt: true}, s3: {tilt: true}}}
refused:
  - SWITCHOVER_NO_USABLE_SENTINEL
  - [SENTINEL_TILT_MODE, redis3]
  - [SENTINEL_TILT_MODE, redis2]
  - [SENTINEL_TILT_MODE, redis1]
