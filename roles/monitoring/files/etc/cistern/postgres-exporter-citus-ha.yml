# With citus_ha: the role of the server, and the state of replication.
citus_ha:
  query: >-
    SELECT pg_is_in_recovery()::int AS standby,
    (SELECT count(*) FROM pg_stat_wal_receiver WHERE status = 'streaming') AS streaming,
    (SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state IN ('sync', 'quorum')) AS synchronous_standbys
  metrics:
    - standby: {usage: GAUGE, description: Whether this server is a standby}
    - streaming: {usage: GAUGE, description: Whether this server receives WAL from a primary}
    - synchronous_standbys: {usage: GAUGE, description: Synchronous standbys of this server}
citus_ha_replay:
  # Shard moves use logical slots. A base backup has no replay position.
  query: >-
    SELECT r.application_name AS standby, max(pg_wal_lsn_diff(pg_current_wal_lsn(), r.replay_lsn))::float8 AS lag_bytes
    FROM pg_stat_replication r JOIN pg_replication_slots s ON s.active_pid = r.pid
    WHERE s.slot_type = 'physical' AND r.replay_lsn IS NOT NULL AND NOT pg_is_in_recovery() GROUP BY 1
  metrics:
    - standby: {usage: LABEL, description: Name of the standby}
    - lag_bytes: {usage: GAUGE, description: WAL that the standby has not replayed}
