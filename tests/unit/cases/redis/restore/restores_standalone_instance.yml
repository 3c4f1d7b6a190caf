want:
  deployment:
    mode: standalone
    nodes: [{host: redis1, address: 192.0.2.11, port: 6379}]
    sentinels: []
have: {nodes: {r2: gone, r3: gone}, sentinels: {s1: gone, s2: gone, s3: gone}, down_after: {s1: gone, s2: gone, s3: gone}}
steps:
  - [RESTORE_FETCH, 3810fb4c, 7, redis1]
  - [RESTORE_BLOCK_WRITES, redis1]
  - [RESTORE_SAVE_CURRENT_DATA, redis1]
  - [RESTORE_LOAD, 3810fb4c, 7, redis1]
  - [RESTORE_WAIT_FOR_DISK, redis1]
  - [RESTORE_VERIFY, redis1]
  - [RESTORE_ALLOW_WRITES, redis1]
