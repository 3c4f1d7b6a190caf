state:
  decision: {primary: 192.0.2.99 6379, reason: {code: SENTINEL_PRIMARY_NOT_IN_INVENTORY, problem: 'cache: 192.0.2.99 6379'}}
refused:
  - [SENTINEL_PRIMARY_NOT_IN_INVENTORY, cache, 192.0.2.99 6379]
