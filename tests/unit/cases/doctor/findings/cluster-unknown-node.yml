fires:
  have:
    feed2:
      redis:
        node:
          entries:
            id-unknown:
              endpoint: 192.0.2.99 6379
              flags:
                - master
              primary_id: ""
              epoch: 4
              connected: true
              slots:
                - "12000"
  findings:
    - feed1 CLUSTER_UNKNOWN_NODE
  finding:
    message: [feed, 192.0.2.99 6379]
    evidence: [[id-unknown, 192.0.2.99 6379], [1, 12000]]
    fix: redis-cli --askpass cluster nodes
quiet:
  # The node is still in the handshake and is not a member.
  have:
    feed2:
      redis:
        node:
          entries:
            id-unknown:
              endpoint: 192.0.2.99 6379
              flags:
                - handshake
              primary_id: ""
              epoch: 0
              connected: true
              slots: []
