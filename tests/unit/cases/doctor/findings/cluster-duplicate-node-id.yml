fires:
  have:
    feed5: {redis: {node: {id: id-feed4}}}
  findings: [feed4 CLUSTER_DUPLICATE_NODE_ID, feed4 CLUSTER_REPLICA_COLOCATED]
  finding:
    message: [feed4, feed5]
    fix: redis-cli -p 6380 cluster nodes
quiet:
  have:
    feed5: {redis: {node: {id: id-feed5}}}
