# Written by Cistern. Additional PostgreSQL exporter queries for Citus metadata and WAL archiving. Every node runs them, but only the coordinator
# (group 0) returns the cluster-wide rows.
citus_node:
  query: >-
    SELECT nodename AS node, nodeport::text AS port, isactive::int AS active, metadatasynced::int AS metadata_synced,
    shouldhaveshards::int AS should_have_shards FROM pg_dist_node WHERE noderole = 'primary'
    AND (SELECT groupid FROM pg_dist_local_group) = 0
  metrics:
    - node: {usage: LABEL, description: Address of the node}
    - port: {usage: LABEL, description: Port of the node}
    - active: {usage: GAUGE, description: Whether queries are sent to the node}
    - metadata_synced: {usage: GAUGE, description: Whether the node's metadata is in sync with the coordinator}
    - should_have_shards: {usage: GAUGE, description: Whether shards may be placed on the node}
citus_placement:
  query: >-
    SELECT n.nodename AS node, count(p.shardid) AS shards FROM pg_dist_node n
    LEFT JOIN pg_dist_placement p ON p.groupid = n.groupid WHERE n.noderole = 'primary'
    AND (SELECT groupid FROM pg_dist_local_group) = 0 GROUP BY n.nodename
  metrics:
    - node: {usage: LABEL, description: Address of the node}
    - shards: {usage: GAUGE, description: Shards placed on the node}
citus_local:
  # Citus hides shard tables in pg_class, but not their row types.
  query: >-
    SELECT count(*) AS shards, current_setting('transaction_read_only')::boolean::int AS read_only FROM pg_dist_shard
    WHERE shardid::text IN (SELECT substring(typname::text, '_([0-9]+)$') FROM pg_type WHERE typtype = 'c')
  metrics:
    - shards: {usage: GAUGE, description: Shard tables that exist on this node}
    - read_only: {usage: GAUGE, description: Whether this node rejects writes}
citus_archive:
  # greatest() ignores the NULL age if no file is waiting.
  query: >-
    SELECT greatest(0, extract(epoch FROM now() - min(modification))) AS waiting_seconds, count(*) AS waiting_files
    FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'
  metrics:
    - waiting_seconds: {usage: GAUGE, description: 'Age of the oldest WAL file that is waiting to be archived, or 0'}
    - waiting_files: {usage: GAUGE, description: WAL files waiting to be archived}
citus_xid:
  query: SELECT max(age(datfrozenxid)) AS age FROM pg_database
  metrics:
    - age: {usage: GAUGE, description: Age of the oldest unfrozen transaction ID in any database}
citus_connections:
  # citus.max_client_connections counts superusers and standbys, but not the connections between nodes. -1 disables a limit.
  query: >-
    WITH sessions AS (SELECT * FROM pg_stat_activity WHERE backend_type IN ('client backend', 'walsender')),
    clients AS (SELECT * FROM sessions WHERE backend_type = 'client backend'),
    limits (setting, used, allowed) AS (
    SELECT 'citus.max_client_connections', count(*), current_setting('citus.max_client_connections')::int FROM sessions
    WHERE application_name !~ '^citus_[a-z_]+ gpid='
    UNION ALL SELECT 'max_connections', count(*), current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
    FROM clients
    UNION ALL SELECT 'database', (SELECT count(*) FROM clients WHERE datid = d.oid), CASE WHEN datallowconn THEN datconnlimit ELSE 0 END
    FROM pg_database d WHERE datname = current_database()
    UNION ALL SELECT 'role', (SELECT count(*) FROM clients WHERE usesysid = r.oid), rolconnlimit FROM pg_roles r, pg_database d
    WHERE datname = current_database() AND NOT rolsuper AND (pg_has_role(r.oid, datdba, 'MEMBER') OR starts_with(rolname, 'cistern-data')))
    SELECT setting, max(CASE allowed WHEN 0 THEN 1 ELSE used::float8 / allowed END) AS usage_ratio FROM limits WHERE allowed >= 0 GROUP BY 1
  metrics:
    - setting: {usage: LABEL, description: The connection limit}
    - usage_ratio: {usage: GAUGE, description: Share of the limit that is in use}
citus_pool:
  # PgBouncer has one pool for each role, and connects through the Unix socket.
  query: >-
    SELECT usename::text AS role, count(*) AS connections FROM pg_stat_activity
    WHERE backend_type = 'client backend' AND client_port = -1 AND datname = current_database() AND usename NOT IN ('postgres', current_user) GROUP BY 1
  metrics:
    - role: {usage: LABEL, description: Login role}
    - connections: {usage: GAUGE, description: Connections of the role through the Unix socket}
citus_blocked:
  # The blocker's age counts too, because clients with a timeout never wait long. Waits for advisory locks are usually
  # intended, and CREATE INDEX CONCURRENTLY waits for a virtualxid without blocking queries.
  query: >-
    SELECT 'lock' AS reason, greatest(0, extract(epoch FROM now() - min(least(l.waitstart, b.xact_start)))) AS seconds
    FROM pg_locks l LEFT JOIN LATERAL unnest(pg_blocking_pids(l.pid)) blocker ON true LEFT JOIN pg_stat_activity b ON b.pid = blocker
    WHERE NOT l.granted AND l.locktype NOT IN ('advisory', 'virtualxid') AND l.waitstart < now() - interval '0.5 s'
    UNION ALL SELECT 'standby', greatest(0, extract(epoch FROM now() - min(query_start))) FROM pg_stat_activity WHERE wait_event = 'SyncRep'
  metrics:
    - reason: {usage: LABEL, description: Whether sessions wait for a lock or for a synchronous standby}
    - seconds: {usage: GAUGE, description: 'Age of the oldest wait or blocking transaction, or 0'}
citus_prepared:
  query: SELECT database::text AS datname, extract(epoch FROM now() - min(prepared)) AS age_seconds FROM pg_prepared_xacts GROUP BY 1
  metrics:
    - datname: {usage: LABEL, description: Name of the database}
    - age_seconds: {usage: GAUGE, description: Age of the oldest prepared transaction}
citus_slot:
  query: >-
    SELECT slot_name::text, CASE wal_status WHEN 'lost' THEN 1
    ELSE greatest(0, 1 - safe_wal_size::float8 / greatest(1, pg_size_bytes(current_setting('max_slot_wal_keep_size')))) END AS usage_ratio
    FROM pg_replication_slots
  metrics:
    - slot_name: {usage: LABEL, description: Name of the replication slot}
    - usage_ratio: {usage: GAUGE, description: 'Share of max_slot_wal_keep_size that the slot uses, or 1 if it is lost'}
