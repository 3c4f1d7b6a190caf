# The higher epoch would win, and the current owner would delete the keys of these slots.
refused: [CLUSTER_SLOT_OWNERSHIP_CONFLICT, r6, feed, 100, 0-99]
loses_data: true
servers:
  r1: {knows: [r2, r3, r4, r5]}
  r2: {knows: [r1, r3, r4, r5]}
  r3: {knows: [r1, r2, r4, r5]}
  r4: {knows: [r1, r2, r3, r5]}
  r5: {knows: [r1, r2, r3, r4]}
  r6: {of: null, epoch: 9, slots: [0-99], knows: []}
