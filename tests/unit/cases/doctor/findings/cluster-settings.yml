fires:
  have:
    feed3:
      redis:
        config:
          cluster-node-timeout: "15000"
  findings:
    - feed1 CLUSTER_SETTINGS
  finding:
    message: [feed, cluster-node-timeout]
    evidence: [[feed1, 5000], [feed3, '15000']]
    fix: ansible-playbook -i inventories/staging cistern.core.redis
quiet:
  # This setting may differ between nodes.
  have:
    feed3:
      redis:
        config:
          maxclients: "500"
