# Overrides inventory.yml: the second worker joins, and the shards are rebalanced.
all:
  children:
    citus:
      vars:
        citus_auto_rebalance: true
    citus_worker:
      hosts:
        worker2:
