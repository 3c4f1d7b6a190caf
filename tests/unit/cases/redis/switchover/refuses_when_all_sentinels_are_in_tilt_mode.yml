state: {monitors: {s1: {is_tilted: true}, s2: {is_tilted: true}, s3: {is_tilted: true}}}
refused:
  - SWITCHOVER_NO_USABLE_SENTINEL
  - [SENTINEL_TILT_MODE, redis3]
  - [SENTINEL_TILT_MODE, redis2]
  - [SENTINEL_TILT_MODE, redis1]
