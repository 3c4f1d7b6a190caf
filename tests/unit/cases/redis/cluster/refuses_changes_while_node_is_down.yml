refused: [CLUSTER_NODE_UNREACHABLE, feed, r4]
servers:
  r4: {up: false}
  r5: {of: null}
