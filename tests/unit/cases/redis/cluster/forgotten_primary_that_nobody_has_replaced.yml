# its claim is the latest: nothing is lost when they meet again
servers:
  r1: {keys: {100: [a, b]}}
  r2: {knows: [r3, r4, r5, r6]}
  r3: {knows: [r2, r4, r5, r6]}
  r4: {knows: [r2, r3, r5, r6]}
  r5: {knows: [r2, r3, r4, r6]}
  r6: {knows: [r2, r3, r4, r5]}
steps:
  - [CLUSTER_MEET, [r1, r2]]
