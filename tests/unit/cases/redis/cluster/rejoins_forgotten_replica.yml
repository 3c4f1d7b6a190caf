servers:
  r1: {knows: [r2, r3, r4, r5]}
  r2: {knows: [r1, r3, r4, r5]}
  r3: {knows: [r1, r2, r4, r5]}
  r4: {knows: [r1, r2, r3, r5]}
  r5: {knows: [r1, r2, r3, r4]}
steps:
  - [CLUSTER_MEET, [r6, r1]]
