refused: [CLUSTER_FOREIGN_NODE, r6, 192.0.2.10 6379, 192.0.2.11 6379]
servers:
  r1: {knows: [r2, r3, r4, r5]}
  r2: {knows: [r1, r3, r4, r5]}
  r3: {knows: [r1, r2, r4, r5]}
  r4: {knows: [r1, r2, r3, r5]}
  r5: {knows: [r1, r2, r3, r4]}
  r6: {of: null, knows: [r10, r11]}
  r10: {knows: [r6, r11]}
  r11: {knows: [r6, r10]}
