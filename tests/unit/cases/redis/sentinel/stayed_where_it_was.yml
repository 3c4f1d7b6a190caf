# A run that was killed had begun to bring the deployment to TLS, and the inventory wants plain text again.
have:
  monitors: {cache: {failover-timeout: "86400000"}}
steps:
  - [SENTINEL_SET_CONFIG, [cache, failover-timeout, 86400000, 60000]]
observed: [cache]
