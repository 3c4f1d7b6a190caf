fires:
  have:
    feed2:
      redis:
        node:
          knows:
            id-unknown:
              endpoint: 192.0.2.99 6379
              flags:
                - master
              of: ""
              epoch: 4
              linked: true
              slots:
                - "12000"
  findings:
    - feed1 cluster-unknown-node
  finding:
    message: [feed, 192.0.2.99 6379]
    evidence: [[id-unknown, 192.0.2.99 6379], [1, 12000]]
    fix: redis-cli cluster nodes
quiet:
  # The node is still in the handshake and is not a member.
  have:
    feed2:
      redis:
        node:
          knows:
            id-unknown:
              endpoint: 192.0.2.99 6379
              flags:
                - handshake
              of: ""
              epoch: 0
              linked: true
              slots: []
