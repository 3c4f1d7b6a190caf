fires:
  have:
    feed2:
      redis:
        config:
          tls-cluster: "no"
  findings:
    - feed2 CLUSTER_BUS_OPEN
  finding:
    message: [feed]
    evidence: [[16379, 16380], [192.0.2.21, 192.0.2.22, 192.0.2.23]]
    fix: nft list ruleset
quiet:
  have:
    feed2:
      redis:
        config:
          tls-port: "0"
