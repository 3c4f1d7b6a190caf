# r4 was promoted and has accepted writes since.
refused: [CLUSTER_JOINING_NODE_HAS_KEYS, r1, 2, feed]
loses_data: true
servers:
  r1: {keys: {100: [a, b]}}
  r2: {knows: [r3, r4, r5, r6]}
  r3: {knows: [r2, r4, r5, r6]}
  r4: {of: null, epoch: 9, slots: [0-5460], knows: [r2, r3, r5, r6]}
  r5: {knows: [r2, r3, r4, r6]}
  r6: {knows: [r2, r3, r4, r5]}
