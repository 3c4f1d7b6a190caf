---
added:
  - Redis Cluster - ``cistern_confirm`` reassigns the slots of a lost shard. A node that lost only ``nodes.conf`` keeps its keys.
fixed:
  - Redis Cluster - copy function libraries before moving slots, and refuse conflicting libraries and missing ACL users.
  - Redis Cluster - refuse to move more data to a node than its ``maxmemory`` allows, with any eviction policy.
  - Redis Cluster - refuse a live address change that would disconnect the cluster bus, and reconnect nodes at new addresses.
  - Redis Cluster - waits for synchronization and slot migration have deadlines.
  - redis_remove - refuse to remove the only or newest copy of the data, and keep the files of earlier removals.
