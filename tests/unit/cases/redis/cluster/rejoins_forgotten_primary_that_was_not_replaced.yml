# r1 has the highest epoch for its slots, so rejoining loses no data.
servers:
  r1: {keys: {100: [a, b]}}
  r2: {knows: [r3, r4, r5, r6]}
  r3: {knows: [r2, r4, r5, r6]}
  r4: {knows: [r2, r3, r5, r6]}
  r5: {knows: [r2, r3, r4, r6]}
  r6: {knows: [r2, r3, r4, r5]}
steps:
  - [CLUSTER_MEET, [r1, r2]]
