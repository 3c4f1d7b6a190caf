fires:
  have:
    feed5: {redis: {node: {id: id-feed4}}}
  # The other nodes list the copied ID at the address of feed4, as a replica of a primary on the machine of feed5.
  findings: [feed4 CLUSTER_DUPLICATE_NODE_ID, feed5 CLUSTER_ADDRESS, feed5 CLUSTER_REPLICA_COLOCATED]
  finding:
    message: [feed4, feed5]
    fix: redis-cli --askpass -p 6380 cluster nodes
quiet:
  have:
    feed5: {redis: {node: {id: id-feed5}}}
