# A promoted replica runs on the same machine as another primary.
fires:
  have:
    feed2:
      redis:
        node:
          knows: &feed4-took-over
            id-feed2:
              of: id-feed4
              slots: []
            id-feed4:
              of: ""
              epoch: 4
              slots:
                - 5461-10922
    feed4:
      redis:
        node:
          knows: *feed4-took-over
  findings:
    - feed1 cluster-machine-majority
  finding:
    message: [feed1, feed4, 2, 3]
    evidence: [192.0.2.21]
    fix: ansible-playbook -i inventories/staging playbooks/redis.yml
quiet:
  # All three replicas were promoted, so each machine still has one primary.
  have:
    feed1:
      redis:
        node:
          knows: &two-took-over
            id-feed1:
              of: id-feed6
              slots: []
            id-feed3:
              of: id-feed5
              slots: []
            id-feed2:
              of: id-feed4
              slots: []
            id-feed4:
              of: ""
              epoch: 4
              slots:
                - 5461-10922
            id-feed5:
              of: ""
              epoch: 5
              slots:
                - 10923-16383
            id-feed6:
              of: ""
              epoch: 6
              slots:
                - 0-5460
    feed2:
      redis:
        node:
          knows: *two-took-over
    feed3:
      redis:
        node:
          knows: *two-took-over
    feed4:
      redis:
        node:
          knows: *two-took-over
    feed5:
      redis:
        node:
          knows: *two-took-over
    feed6:
      redis:
        node:
          knows: *two-took-over
