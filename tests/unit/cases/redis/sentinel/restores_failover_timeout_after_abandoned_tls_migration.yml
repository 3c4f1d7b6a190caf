# A migration to TLS was interrupted, and the inventory was reverted to plaintext.
state:
  monitors: {cache: {failover-timeout: "86400000"}}
steps:
  - [SENTINEL_SET_CONFIG, [cache, failover-timeout, 86400000, 60000]]
observed: [cache]
