have: {nodes: {f4: {answers: false, why: connection refused}}}
refused: [CLUSTER_NODE_UNREACHABLE, feed4, connection refused]
