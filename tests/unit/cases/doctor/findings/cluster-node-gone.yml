fires:
  have:
    feed2:
      redis:
        node:
          entries:
            id-former:
              endpoint: 192.0.2.99 6379
              flags:
                - slave
                - fail
              primary_id: id-feed1
              epoch: 1
              connected: false
              slots: []
  findings:
    - feed1 CLUSTER_NODE_GONE
  finding:
    message: [feed]
    evidence: [[id-former, 192.0.2.99 6379], feed1]
    fix: >-
      (IFS= read -rsp 'Password: ' REDISCLI_AUTH; export REDISCLI_AUTH;
      for node in 192.0.2.21:6379 192.0.2.22:6379 192.0.2.23:6379 192.0.2.21:6380 192.0.2.22:6380 192.0.2.23:6380;
      do redis-cli -u redis://$node cluster forget id-former; done)
quiet:
  # The node is declared as leaving.
  want:
    deployments:
      feed:
        leaving:
          - host: feed7
            address: 192.0.2.99
            port: 6379
            bus_port: 16379
            machine: 192.0.2.99 22
            zone: ""
            maxmemory: 0
  have:
    feed2:
      redis:
        node:
          entries:
            id-former:
              endpoint: 192.0.2.99 6379
              flags:
                - slave
                - fail
              primary_id: id-feed1
              epoch: 1
              connected: false
              slots: []
