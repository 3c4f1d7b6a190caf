refused: [CLUSTER_FAILOVER_PENDING, 192.0.2.1, 6379, r4]
servers:
  r1: {epoch: 0, slots: [], knows: []}
  old: {host: r1, up: false, failed: false, epoch: 1, slots: [0-5460]}
  r4: {of: old}
