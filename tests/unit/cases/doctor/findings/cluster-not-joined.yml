fires:
  have:
    feed6:
      redis:
        node:
          id: id-new
          ok: false
          keys: 0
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
    - feed6 CLUSTER_NOT_JOINED
  finding:
    message: [feed]
    fix: ansible-playbook -i inventories/staging cistern.core.redis
quiet:
  have:
    feed6:
      redis:
        node:
          epoch: 2
