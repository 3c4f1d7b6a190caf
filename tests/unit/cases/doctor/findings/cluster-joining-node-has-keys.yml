fires:
  have:
    feed6:
      redis:
        node:
          id: id-new
          keys: 5
          entries:
            id-feed1: gone
            id-feed2: gone
            id-feed3: gone
            id-feed4: gone
            id-feed5: gone
            id-feed6: gone
            id-new:
              endpoint: 192.0.2.23 6380
              flags:
                - master
              primary_id: ""
              epoch: 0
              connected: true
              slots: []
  findings:
    - feed6 CLUSTER_JOINING_NODE_HAS_KEYS
  finding:
    message: [feed6, 5, feed]
    evidence: [FLUSHALL]
    fix: redis-cli --askpass -p 6380 cluster nodes
quiet:
  # A replica that belongs to the cluster has the keys of its primary.
  have:
    feed6:
      redis:
        node:
          keys: 5
