refused: [CLUSTER_NODE_UNREACHABLE, feed, r4]
servers:
  r1: {epoch: 0, slots: [], of: null, knows: []}
  r2: {epoch: 0, slots: [], of: null, knows: []}
  r3: {epoch: 0, slots: [], of: null, knows: []}
  r5: {epoch: 0, slots: [], of: null, knows: []}
  r6: {epoch: 0, slots: [], of: null, knows: []}
  r4: {epoch: 0, slots: [], of: null, knows: [], up: false}
