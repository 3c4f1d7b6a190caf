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
