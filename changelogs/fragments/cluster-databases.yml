---
before_upgrade:
  - Remove `cluster-databases` above 1 from the inventory of a Valkey Cluster, and move its keys to database 0, as `docs/redis/valkey.md` describes.
fixed:
  - >-
    Removing a shard or rebalancing a Valkey 9 Cluster deleted keys outside database 0. Slot migrations and restores are now refused while a node has
    other databases.
