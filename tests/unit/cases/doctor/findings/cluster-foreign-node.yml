fires:
  have:
    feed6:
      redis:
        node:
          id: id-new
          keys: 0
          entries:
            id-feed1: gone
            id-feed2: gone
            id-feed3: gone
            id-feed4: gone
            id-feed5: gone
            id-feed6: gone
            id-new: {endpoint: 192.0.2.23 6380, flags: [master], primary_id: '', epoch: 0, connected: true, slots: []}
            id-other: {endpoint: 192.0.2.99 6379, flags: [master], primary_id: '', epoch: 0, connected: true, slots: []}
  findings: [feed6 CLUSTER_FOREIGN_NODE]
  finding:
    message: [feed6, 192.0.2.99]
    fix: redis-cli --askpass -p 6380 cluster nodes
quiet:
  have:
    feed6: {redis: {node: {keys: 0}}}
