# The defaults of `monitoring_thresholds`, as the role renders them.
groups:
  - name: thresholds
    rules:
      - {record: 'cistern:threshold:memory_ratio', expr: vector(0.9)}
      - {record: 'cistern:threshold:hit_rate', expr: vector(0.8)}
      - {record: 'cistern:threshold:hit_rate_lookups', expr: vector(10)}
      - {record: 'cistern:threshold:evictions', expr: vector(100)}
      - {record: 'cistern:threshold:connections_ratio', expr: vector(0.8)}
      - {record: 'cistern:threshold:latency_seconds', expr: vector(0.001)}
      - {record: 'cistern:threshold:slow_commands', expr: vector(60)}
      - {record: 'cistern:threshold:replica_lag_bytes', expr: vector(10485760)}
      - {record: 'cistern:threshold:snapshot_age_seconds', expr: vector(86400)}
      - {record: 'cistern:threshold:cache_without_ttl_ratio', expr: vector(0.01)}
      - {record: 'cistern:threshold:cache_over_ttl_ratio', expr: vector(0.01)}
      - {record: 'cistern:threshold:cache_unknown_ratio', expr: vector(0.01)}
      - {record: 'cistern:threshold:cache_scan_age_seconds', expr: vector(10800)}
      - {record: 'cistern:threshold:backup_periods', expr: vector(2.5)}
      - {record: 'cistern:threshold:backup_verify_periods', expr: vector(2.5)}
      - {record: 'cistern:threshold:backup_shrunk_ratio', expr: vector(0.5)}
      - {record: 'cistern:threshold:backup_shrunk_keys', expr: vector(1000)}
      - {record: 'cistern:threshold:backup_shrunk_bytes', expr: vector(1073741824)}
      - {record: 'cistern:threshold:archive_waiting_seconds', expr: vector(900)}
      - {record: 'cistern:threshold:disk_free_ratio', expr: vector(0.15)}
      - {record: 'cistern:threshold:disk_critical_ratio', expr: vector(0.05)}
      - {record: 'cistern:threshold:memory_available_ratio', expr: vector(0.1)}
      - {record: 'cistern:threshold:clock_offset_seconds', expr: vector(0.1)}
      - {record: 'cistern:threshold:certificate_expiry_seconds', expr: vector(1209600)}
      - {record: 'cistern:threshold:transaction_seconds', expr: vector(3600)}
      - {record: 'cistern:threshold:replication_slot_bytes', expr: vector(5368709120)}
