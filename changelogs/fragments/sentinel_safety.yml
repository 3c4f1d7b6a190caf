---
added:
  - redis - ``redis_sentinel_master_name`` sets the monitor name, for example to take over existing Sentinels.
changed:
  - redis_failover - ``cistern_confirm=<lost primary>`` replaces ``redis_failover_force``.
  - redis - Sentinel monitors that belong to no deployment of the inventory are no longer removed.
fixed:
  - redis - a replica whose address or port changes reconnects, and the Sentinels drop its previous address.
  - redis - a restart whose switchover cannot succeed is refused before any change, as is a new TLS port for a running Sentinel.
  - redis - a run stops changing a deployment once a member has failed, and rolls back a Sentinel that does not start.
  - redis_failover - a manually promoted replica with writes of its own is no longer overwritten in replication mode.
