fires:
  have:
    feed6:
      redis:
        unit:
          active: inactive
          sub: dead
          pid: 0
        responds: false
        login: ""
        sockets: []
        endpoints:
          127.0.0.1 6380:
            connects: false
          192.0.2.23 6380:
            connects: false
        node: gone
        info: gone
        later: gone
        config: gone
  findings:
    - feed6 REDIS_STOPPED
    - feed1 CLUSTER_REPLICAS_MISSING
  finding:
    message: [feed1, 0, 1, 33.3 %]
    evidence: [[5461, 0-5460]]
    fix: ansible-playbook -i inventories/staging cistern.core.redis
quiet:
  # The replica was not queried.
  have:
    feed6: gone
