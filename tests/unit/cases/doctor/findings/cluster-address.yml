fires:
  have:
    feed1:
      redis:
        node:
          entries: &at-another-address
            id-feed2:
              endpoint: 203.0.113.5 6379
    feed3:
      redis:
        node:
          entries: *at-another-address
    feed4:
      redis:
        node:
          entries: *at-another-address
  findings:
    - feed2 CLUSTER_ADDRESS
  finding:
    evidence: [203.0.113.5 6379, 192.0.2.22 6379]
    fix: ansible-playbook -i inventories/staging cistern.core.redis
quiet:
  # Only one node has an outdated address.
  have:
    feed1:
      redis:
        node:
          entries:
            id-feed2:
              endpoint: 203.0.113.5 6379
