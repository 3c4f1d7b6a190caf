refused: [CLUSTER_JOINING_NODE_HAS_KEYS, r1, 1, feed]
loses_data: true
servers:
  r1: {epoch: 0, slots: [], knows: [], keys: {100: [a]}}
  r2: {epoch: 0, slots: [], of: null, knows: []}
  r3: {epoch: 0, slots: [], of: null, knows: []}
  r4: {epoch: 0, slots: [], of: null, knows: []}
  r5: {epoch: 0, slots: [], of: null, knows: []}
  r6: {epoch: 0, slots: [], of: null, knows: []}
