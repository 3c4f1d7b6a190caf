---
# Relative to earlier development versions of 0.1.0.
changed:
  - >-
    **Breaking:** ``cistern_firewall`` replaces ``firewall_enabled``, which is ignored. Monitoring requires ``cistern_monitoring: true`` for
    all hosts; a group named ``monitoring`` no longer enables it. Set both variables when you upgrade, because a run refuses to change a
    host that has the firewall or exporters while the variable is unset. To remove the firewall rules, set ``cistern_firewall: false``.
  - >-
    **Breaking:** Files named by ``include`` override the Redis baseline. The first run after an upgrade applies their values, with a restart
    for ``databases``, so preview it with ``--check``. Save points no longer accumulate: ``save`` in the inventory replaces those of included
    files, which replace the baseline.
  - >-
    **Breaking:** Redis and PostgreSQL settings that would evict keys, block writes or reduce the durability of existing data require
    ``cistern_confirm``, as does restoring a Redis backup taken after a sharp drop in data size.
  - "**Breaking:** Data-safety refusals are listed under the heading ``DATA_AT_RISK`` instead of ``INVENTORY_INVALID``."
  - "**Breaking:** ``cistern_confirm=<lost primary>`` replaces ``redis_failover_force``."
  - >-
    **Breaking:** Every operation takes its target from ``cistern_target``. It replaces ``cache_invalidate``, ``cache_report``,
    ``cache_warm``, ``citus_backup_now``, ``citus_remove``, ``citus_restore``, ``citus_rotate``, ``citus_upgrade``, ``monitoring_remove``,
    ``redis_backup_now``, ``redis_failover``, ``redis_rebalance``, ``redis_remove``, ``redis_restart``, ``redis_restore``,
    ``redis_restore_test`` and ``redis_rotate``. Provisioning rejects it with ``VAR_TARGET_UNSUPPORTED``;
    use ``--limit``. The modules ``redis_check`` and ``citus_check`` no longer have the option ``names``.
  - >-
    **Breaking:** Renamed variables: ``event`` -> ``cache_event``, ``family`` -> ``cache_family``, ``flush=<deployment>`` ->
    ``cache_flush=true``, ``citus_rebalance`` -> ``citus_auto_rebalance``. Flushing a cache, and removing a whole Redis deployment or Citus
    cluster, require its name in ``cistern_confirm``.
  - >-
    **Breaking:** A copy that a run keeps because the data files do not match ``appendonly`` is named ``cistern-kept-missing-aof-*`` or
    ``cistern-kept-unexpected-aof-*`` instead of ``cistern-kept-confirmed-*``.
  - >-
    **Breaking:** ``redis_ca_dir`` and ``citus_ca_dir`` default to ``.cistern-pki/`` in the inventory directory. Move an existing CA there from
    ``pki/``, or set these variables.
  - >-
    **Breaking:** A run fails if it leaves a deployment without a writable primary, a Sentinel quorum, full slot coverage or all its shards.
    A playbook also fails if the inventory has none of its groups. A failure on one Citus node stops the role on all nodes.
  - >-
    **Breaking:** The roles refuse ansible-core older than 2.19, the strategies ``free`` and ``host_pinned``, a ``serial`` value that splits a
    deployment, and ``--start-at-task``. A ``--limit`` that includes a new Citus worker must also include the coordinator.
  - >-
    **Breaking:** Play and role variables are applied and validated. Server settings of ``geerlingguy.redis`` and ``DavidWittman.redis``, such
    as ``redis_requirepass``, are rejected unless they are listed in ``cistern_ignore_variables``.
  - >-
    **Breaking:** ``citus_tables`` cannot list a table both with and without its schema, or set ``shard_count`` when ``colocate_with``
    names a table. The ``app_env`` role requires Redis or Citus hosts, and the ``CACHE_*`` TTLs must be set in ``cache_ttls``.
  - >-
    **Breaking:** The ``redis`` role also sets up Sentinel, backups and the firewall. ``site.yml`` takes no backup; use
    ``redis_backup.yml``.
  - "**Breaking:** A Redis Cluster on several machines requires a remote backup repository."
  - "**Breaking:** Sentinel monitors that belong to no deployment in the inventory are kept instead of removed."
  - >-
    **Breaking:** ``RedisInstanceDown`` and ``RedisMemoryNearLimit`` are warnings, as are doctor findings about a failed replica.
    ``RedisNoPrimary`` also covers standalone instances and clusters. ``RedisSnapshotFailed`` and ``RedisAofFailing`` no longer fire for
    replicas or failed AOF rewrites. Review your alert routing.
  - "**Breaking:** Errors, warnings and steps start with a stable code such as ``[VAR_UNKNOWN]``. Scripts must match the code, not the text."
  - >-
    **Breaking:** After upgrading, run all of ``site.yml``. Until then, alerts on renamed metrics may not fire. Backup, cache and monitoring
    jobs are now installed in ``/usr/local/lib/cistern/programs``. After that run, the directories ``backup``, ``cache``, ``citus``, ``host``
    and ``redis`` in ``/usr/local/lib/cistern`` are unused and can be deleted.
  - "**Breaking:** ``make setup`` only creates ``.venv``. Use ``make setup-lab`` and ``make setup-test`` for the lab and the tests."
  - >-
    **Breaking:** Redis hosts require ``python3-redis``. On an existing host without it, a normal run installs it before inspecting the
    host, regardless of tags, and restarts nothing. Until then, check mode fails on that host with ``REDIS_NOT_INSPECTED``, other operations
    fail with ``HOST_PYTHON_LIBRARY_MISSING``, and the start guard blocks a start that it cannot verify.
  - >-
    **Breaking:** Renamed variables: ``cache_metrics_every`` -> ``cache_metrics_interval``,
    ``cache_report_seconds`` -> ``cache_report_sample_seconds``, ``cache_warm_memory`` -> ``cache_warm_maxmemory_ratio``,
    ``cache_warm_query_seconds`` -> ``cache_warm_query_timeout``, ``cache_warm_seconds`` -> ``cache_warm_timeout``, ``citus_backup_point``
    -> ``citus_backup_restore_point``, ``citus_client_connections`` -> ``citus_max_client_connections``, ``citus_clients`` ->
    ``citus_client_networks``, ``citus_move_seconds`` -> ``citus_shard_move_timeout``, ``citus_role`` -> ``citus_user``,
    ``citus_rotate_seconds`` -> ``citus_rotate_grace_seconds``, ``firewall_addresses`` -> ``firewall_source_addresses``,
    ``firewall_strangers`` -> ``firewall_on_blocked_clients``, ``monitoring_node_port`` -> ``monitoring_node_exporter_port``,
    ``monitoring_postgresql_port`` -> ``monitoring_postgresql_exporter_port``, ``monitoring_redis_port`` ->
    ``monitoring_redis_exporter_port``, ``monitoring_sentinels`` -> ``monitoring_scrape_sentinels``, ``redis_drill`` ->
    ``cistern_target``, ``redis_drill_source`` -> ``redis_restore_test_source``, ``redis_kernel`` -> ``redis_tune_kernel``,
    ``redis_memory_headroom`` -> ``redis_memory_headroom_percent``, ``redis_memory_policy`` -> ``redis_insufficient_memory_action``,
    ``redis_replace`` -> ``redis_cluster_replaces``, ``redis_restore_from`` -> ``redis_restore_to``, ``redis_rotate_seconds`` ->
    ``redis_rotate_grace_seconds``.
  - >-
    **Breaking:** ``doctor_timeout`` replaces ``doctor_seconds``, ``redis_tls_clients: mtls`` replaces ``both``, ``previous_password``
    replaces ``former_password`` in ``redis_users``, and ``citus_restore_to=previous`` replaces ``former``. Select an existing restore point
    named ``previous`` by its time. Renamed keys of ``doctor_thresholds``: ``*_share`` -> ``*_ratio``, ``clock_seconds`` ->
    ``clock_skew_seconds``, ``replica_behind_mb`` -> ``replica_lag_mb``, ``replica_silent_seconds`` -> ``replica_last_contact_seconds``.
  - >-
    **Breaking:** Renamed playbooks: ``cache_check`` -> ``cache_validate``, ``citus_check`` -> ``citus_validate``, ``monitoring_check`` ->
    ``monitoring_validate``, ``redis_check`` -> ``redis_validate``, ``redis_drill`` -> ``redis_restore_test``. The inventory group
    ``redis_drill`` is now ``redis_restore_test``, and the Makefile target ``oracle`` is now ``conformance``.
  - >-
    **Breaking:** Renamed keys of ``monitoring_thresholds``, and their ``cistern:threshold:*`` series: ``backup_shrunk_share`` ->
    ``backup_shrunk_ratio``, ``cache_share_over_ttl`` -> ``cache_over_ttl_ratio``, ``cache_share_unknown`` -> ``cache_unknown_ratio``,
    ``cache_share_without_ttl`` -> ``cache_without_ttl_ratio``, ``cache_walk_age_seconds`` -> ``cache_scan_age_seconds``,
    ``certificate_seconds`` -> ``certificate_expiry_seconds``, ``connections_share`` -> ``connections_ratio``, ``disk_critical_share`` ->
    ``disk_critical_ratio``, ``disk_free_share`` -> ``disk_free_ratio``, ``memory_available_share`` -> ``memory_available_ratio``,
    ``memory_share`` -> ``memory_ratio``, ``slot_bytes`` -> ``replication_slot_bytes``. ``memory_share`` is also ``memory_ratio`` in
    ``doctor_thresholds``.
  - >-
    **Breaking:** Renamed alerts, which you must update in routes and silences: ``CacheKeysOfNoFamily`` -> ``CacheUnknownKeys``,
    ``CacheKeysOverTtl`` -> ``CacheKeysTtlTooLong``, ``CacheWalkOld`` -> ``CacheScanStale``, ``CitusBackupOld`` -> ``CitusBackupStale``,
    ``CitusRestorePointOld`` -> ``CitusRestorePointStale``, ``CitusUnseen`` -> ``CitusMetricsMissing``, ``NodeCertificateEnds`` ->
    ``CertificateExpiring``, ``NodeTextfileBroken`` -> ``NodeTextfileScrapeError``, ``PostgresqlExporterBlind`` ->
    ``PostgresqlScrapeFailed``, ``PostgresqlSlotKeepsWal`` -> ``PostgresqlReplicationSlotLag``, ``RedisBackupOld`` -> ``RedisBackupStale``,
    ``RedisClusterNodeCutOff`` -> ``RedisClusterNodeIsolated``, ``RedisClusterStranger`` -> ``RedisClusterUnknownNode``,
    ``RedisExporterBlind`` -> ``RedisScrapeFailed``, ``RedisSnapshotOld`` ->
    ``RedisSnapshotStale``, ``RedisTwoPrimaries`` -> ``RedisMultiplePrimaries``.
  - >-
    **Breaking:** Renamed metrics: ``cistern_cache_walk_keys`` -> ``cistern_cache_scan_keys``, ``cistern_cache_walk_seconds`` ->
    ``cistern_cache_scan_duration_seconds``, ``cistern_cache_walk_timestamp_seconds`` -> ``cistern_cache_scan_timestamp_seconds``,
    ``cistern_certificate_end_seconds`` -> ``cistern_certificate_expiry_timestamp_seconds``,
    ``cistern_citus_backup_point_*`` -> ``cistern_citus_backup_restore_point_*``. Their history continues
    under the new names; earlier samples keep the old names.
  - >-
    **Breaking:** Renamed recording rules: ``deployment:cache_walk_age:seconds`` -> ``deployment:cache_scan_age:seconds``,
    ``deployment:redis_memory_share:ratio`` -> ``deployment:redis_memory_usage:ratio``, ``deployment:redis_sentinel_opinions:count`` ->
    ``deployment:redis_sentinel_reported_primaries:count``, ``family:cache_bytes_share:ratio`` -> ``family:cache_bytes:ratio``,
    ``instance:postgresql_connections_share:ratio`` -> ``instance:postgresql_connections_usage:ratio``,
    ``instance:redis_connections_share:ratio`` -> ``instance:redis_connections_usage:ratio``, ``instance:redis_memory_share:ratio`` ->
    ``instance:redis_memory_usage:ratio``.
  - >-
    **Breaking:** The doctor's messages are reworded, and its text report labels remedies ``fix``. The JSON document has version 2:
    ``says`` -> ``message``, ``mend`` -> ``fix``, and the host status ``told`` -> ``inspected``. Renamed finding IDs:
    ``host-silent`` -> ``host-not-inspected``, ``disk-files`` -> ``disk-inodes``, ``*certificate-ends`` ->
    ``*certificate-expiring``, ``certificate-ended`` -> ``certificate-expired``, ``replication-stranger`` -> ``replication-unknown-replica``,
    ``sentinel-stranger-primary`` -> ``sentinel-unknown-primary``, ``sentinel-not-watching`` -> ``sentinel-not-monitoring``,
    ``cluster-stranger`` -> ``cluster-unknown-node``, ``cluster-apart`` -> ``cluster-not-joined``, ``cluster-replica-beside`` ->
    ``cluster-replica-colocated``, ``*-security-offered`` -> ``*-security-update-available``, ``*-upgrade-offered`` -> ``*-upgrade-available``.
    Renamed evidence labels, also in the JSON: ``afterwards`` -> ``after the fix, run``, ``answer`` ->
    ``responding``, ``behind`` -> ``lag``, ``ended`` -> ``expired``, ``ends`` -> ``expires``, ``folder`` -> ``directory``, ``follows`` ->
    ``replica of``, ``last lines`` -> ``log``, ``last word of its primary`` -> ``last contact``,
    ``most likely`` -> ``likely cause``, ``not reached by`` -> ``unreachable from``, ``offered`` -> ``available``, ``runs`` -> ``running``,
    ``says`` -> ``reply``, ``serve`` -> ``still serving``, ``serves`` -> ``slots``, ``the other slots`` -> ``other slots``, ``to be reached
    by`` -> ``restrict to``, ``were served by`` -> ``last owner``, ``where`` -> ``run the fix on``, ``why`` -> ``error``, ``without`` ->
    ``without a TTL``, ``knows`` -> ``members`` or ``discovered``.
  - >-
    **Breaking:** The doctor's findings have the same codes as other messages. An ID is now in upper case with underscores, such as
    ``REDIS_STOPPED`` for ``redis-stopped``, except for: ``replication-no-primary`` -> ``REDIS_PRIMARY_UNAVAILABLE``;
    ``replication-two-primaries`` -> ``REDIS_MULTIPLE_PRIMARIES``; ``memory-full`` -> ``REDIS_OUT_OF_MEMORY``; ``aof-rewrite-failed`` ->
    ``REDIS_PERSISTENCE_FAILED``; ``replication-min-replicas`` -> ``REDIS_TOO_FEW_REPLICAS``; ``sentinel-disagree``,
    ``sentinel-wrong-primary``, ``sentinel-unknown-primary`` -> ``SENTINEL_NO_PRIMARY``; ``sentinel-primary-down`` ->
    ``SENTINEL_PRIMARY_UNREACHABLE``; ``sentinel-cut-off`` -> ``SENTINEL_ISOLATED``; ``sentinel-replica-down`` ->
    ``SENTINEL_REPLICA_UNREACHABLE``; ``sentinel-sentinel-down`` -> ``SENTINEL_PEER_UNREACHABLE``; ``sentinel-failover`` ->
    ``SENTINEL_FAILOVER_IN_PROGRESS``; ``replication-wrong-primary`` -> ``REDIS_REPLICA_DETACHED``; ``replication-link-down`` ->
    ``REDIS_REPLICA_LINK_DOWN``; ``replication-syncing`` -> ``REDIS_REPLICA_LOADING``; ``replication-lag`` -> ``REDIS_REPLICA_LAGGING``;
    ``cluster-slots-unserved`` -> ``CLUSTER_SLOTS_UNCOVERED``; ``cluster-down`` -> ``CLUSTER_STATE_FAIL``; ``citus-read-only`` ->
    ``CITUS_NODE_READ_ONLY``; ``citus-metadata-stale`` -> ``CITUS_METADATA_NOT_SYNCED``; ``citus-no-failover-candidate``,
    ``citus-patroni-paused`` -> ``CITUS_FAILOVER_UNAVAILABLE``; ``redis-open`` -> ``REDIS_AUTH_DISABLED``; ``sentinel-open`` ->
    ``SENTINEL_AUTH_DISABLED``; ``exporter-exposed`` -> ``MONITORING_EXPORTER_EXPOSED``; ``save-failed``, ``aof-failed`` ->
    ``REDIS_DISK_ERROR`` if a primary rejects writes, otherwise ``REDIS_PERSISTENCE_FAILED``. ``cluster-foreign``, ``citus-node-mismatch``
    and ``citus-shards-missing`` are reported with the code of the specific problem.
  - >-
    **Breaking:** The ACL audit (``redis_audit``) is removed. The doctor reports users without a password, users that differ between
    instances, and denied requests.
  - >-
    **Breaking:** The cache report's JSON has schema 2: ``by`` -> ``method``, ``cpu_share`` -> ``cpu_ratio``, ``do`` -> ``actions``,
    ``taken`` -> ``time``, ``tenths`` -> ``ttl_histogram``, ``walked`` -> ``scan``, ``why`` -> ``reason``.
    In the example application: ``away`` ->
    ``unavailable_reason``, ``what`` -> ``msg``, ``where`` -> ``loc``.
  - >-
    **Breaking:** Renamed module options and phases. ``apt_candidates``: ``like`` -> ``suggest_prefix``; ``cache_pages``: ``told`` ->
    ``results``; ``cache_report``: ``seconds`` -> ``sample_seconds``; ``cache_warm``: ``memory`` -> ``maxmemory_ratio``; ``cache_warm``,
    ``citus_node``, ``citus_rebalance``, ``redis_cluster``: ``seconds`` -> ``timeout``; ``citus_node``, ``citus_restore``, ``redis_config``,
    ``redis_sentinel``: ``prove`` -> ``verify``; ``citus_password``: ``alone`` -> ``replace``, ``beside`` -> ``add``, ``seconds`` ->
    ``grace_seconds``; ``redis_backup``: ``moment`` -> ``timestamp``; ``redis_backup_export``: ``moment`` -> ``recovery_time``;
    ``redis_config``: ``former_users`` -> ``remove_users``; ``redis_config``, ``redis_sentinel``: ``playing`` -> ``hosts_in_play``;
    ``redis_password``: ``known`` -> ``elapsed_seconds``, ``seconds`` -> ``grace_seconds``; ``redis_restore``: ``only`` ->
    ``include_patterns``, ``series`` -> ``source_deployment``, ``without`` -> ``exclude_patterns``; ``systemd_units``: ``intact`` ->
    ``check_command``, ``mark`` -> ``ownership_marker``, ``sweep`` -> ``remove_unlisted``, ``waits`` -> ``requires_packages``, ``where`` ->
    ``only_if_exists``.
  - >-
    **Breaking:** Renamed module results. ``cache_report``: ``found`` -> ``keyspace``, ``walked`` -> ``scanned``, ``why`` -> ``reason``;
    ``cache_warm``, ``citus_node``, ``citus_rebalance``, ``redis_cluster``: ``moving`` -> ``progress``; ``cache_warm_files``: ``wanted`` ->
    ``to_transfer``; ``citus_check``: ``coordinates`` -> ``is_coordinator``; ``citus_password``, ``redis_password``: ``left`` ->
    ``old_connections``; ``citus_restore``: ``away`` -> ``repository_error``; ``client_certificate``: ``why`` -> ``renewal_reason``;
    ``firewall_check``: ``what`` -> ``description``; ``observe``: ``due`` -> ``needs_changes``; ``redis_backup``: ``took`` -> ``performed``;
    ``redis_check``: ``due`` -> ``selected``; ``redis_password``: ``former`` -> ``users_with_old_password``; ``redis_restore``: ``acted`` ->
    ``performed``, ``transfer.moment`` -> ``transfer.recovery_time``, ``way_back`` -> ``rollback_backup``, ``why`` -> ``reason``;
    ``redis_sentinel``: ``former`` -> ``has_old_password``; ``systemd_units``: ``unseen`` -> ``versions_unknown_reason``.
  - >-
    **Breaking:** Modules return ``health`` and ``errors`` as records with a ``code`` instead of strings, and their results contain every
    key, with ``null`` for a missing value. ``redis_observe`` and ``citus_observe`` take over the Redis and Citus options of the module
    ``observe``. ``citus_check`` no longer has the options ``confirm``, ``rotating`` and ``upgrading``.
  - >-
    The first run after an upgrade restarts the exporters, Prometheus and Alertmanager once. It also triggers ``app_env_restart`` once,
    because the comments in the ``.env`` file are reworded.
  - >-
    The doctor reads the ``.env`` file with python-dotenv and connects to the database with psycopg2. The codes
    ``DOCTOR_DATABASE_AUTH_UNSUPPORTED`` and ``DOCTOR_DATABASE_NONCE_MISMATCH`` no longer occur.
  - >-
    Backup, cache and certificate metrics are written with ``python3-prometheus-client``, which the roles install on
    monitored hosts.
removed:
  - >-
    **Breaking:** The hints for variables of earlier development versions, and the codes ``VAR_REPLACED``, ``TLS_CA_DIR_DEPRECATED`` and
    ``REDIS_AUDIT_FAILED``. The doctor reports ``DOCTOR_DATABASE_NO_TLS`` and ``DOCTOR_DATABASE_URL_INVALID`` as text without these codes.
  - "**Breaking:** The role ``app_example`` and ``app.yml`` are not in the built collection. A checkout has the role in ``examples/roles/``."
  - "**Breaking:** The playbook ``health.yml``. The roles and playbooks end with the health check."
  - "**Breaking:** All filters except ``redis_lines``, ``alternative_name`` and ``default_ca_dir``."
