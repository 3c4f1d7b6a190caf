# Overrides inventory.yml: a second worker group joins, and the shards are rebalanced.
all:
  children:
    citus:
      vars:
        citus_auto_rebalance: true
    citus_worker:
      hosts:
        worker2a: {citus_group: 2}
        worker2b: {citus_group: 2}
