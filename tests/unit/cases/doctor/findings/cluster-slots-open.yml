fires:
  have:
    feed1:
      redis:
        node:
          open_slots:
            - slot: 7
              state: migrating
              node: id-feed2
    feed2:
      redis:
        node:
          open_slots:
            - slot: 7
              state: importing
              node: id-feed1
  findings:
    - feed1 CLUSTER_SLOTS_OPEN
  finding:
    message: [feed]
    evidence: [[feed1, 1, 7, migrating, feed2], [feed2, 1, 7, importing, feed1]]
    fix: ansible-playbook -i inventories/staging cistern.core.redis
quiet:
  have:
    feed2:
      redis:
        node:
          entries:
            id-feed2:
              epoch: 4
              slots:
                - "7"
                - 5461-10922
