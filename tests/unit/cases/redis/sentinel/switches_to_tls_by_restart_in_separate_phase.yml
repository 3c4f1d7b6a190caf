# Nothing changes live: the restart writes the TLS ports of all known members to sentinel.conf.
spec:
  conf:
    content: |
      bind 127.0.0.1 10.0.0.1
      port 0
      protected-mode yes
      dir /var/lib/redis
      logfile /var/log/redis/redis-sentinel.log
      tls-port 27379
      tls-replication yes
      sentinel announce-ip 10.0.0.1
      sentinel announce-port 27379
      sentinel resolve-hostnames no
      sentinel announce-hostnames no
  deployments:
    - name: cache
      quorum: 2
      auth_pass: open
      settings: {down-after-milliseconds: "5000", failover-timeout: "60000", parallel-syncs: "1"}
      nodes: [{host: b, address: 10.0.0.2, port: 7379, other: 10.0.0.2 6379}]
state:
  # Raised to one day, so that the Sentinel does not reconfigure replicas that already use TLS.
  monitors: {cache: {ip: 10.0.0.2, port: "6379", failover-timeout: "86400000"}}
steps:
  - [UNIT_RESTART, redis-sentinel.service, [port, 26379, 0], [tls-port, '""', 27379], [tls-replication, '""', 'yes'], [announce-port, 26379, 27379]]
phases: [move]
observed: [cache]
