# A promoted replica runs on the same machine as another primary.
fires:
  have:
    feed2:
      redis:
        node:
          entries: &feed4-took-over
            id-feed2:
              primary_id: id-feed4
              slots: []
            id-feed4:
              primary_id: ""
              epoch: 4
              slots:
                - 5461-10922
    feed4:
      redis:
        node:
          entries: *feed4-took-over
  findings:
    - feed1 CLUSTER_MACHINE_MAJORITY
  finding:
    message: [feed1, feed4, 2, 3]
    evidence: [192.0.2.21]
    fix: ansible-playbook -i inventories/staging cistern.core.redis
quiet:
  # All three replicas were promoted, so each machine still has one primary.
  have:
    feed1:
      redis:
        node:
          entries: &two-took-over
            id-feed1:
              primary_id: id-feed6
              slots: []
            id-feed3:
              primary_id: id-feed5
              slots: []
            id-feed2:
              primary_id: id-feed4
              slots: []
            id-feed4:
              primary_id: ""
              epoch: 4
              slots:
                - 5461-10922
            id-feed5:
              primary_id: ""
              epoch: 5
              slots:
                - 10923-16383
            id-feed6:
              primary_id: ""
              epoch: 6
              slots:
                - 0-5460
    feed2:
      redis:
        node:
          entries: *two-took-over
    feed3:
      redis:
        node:
          entries: *two-took-over
    feed4:
      redis:
        node:
          entries: *two-took-over
    feed5:
      redis:
        node:
          entries: *two-took-over
    feed6:
      redis:
        node:
          entries: *two-took-over
