have: {nodes: {f4: {reachable: false, error: connection refused}}}
refused: [CLUSTER_NODE_UNREACHABLE, feed4, connection refused]
