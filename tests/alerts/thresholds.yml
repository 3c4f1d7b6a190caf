# Tests for MonitoringThresholdsMissing. They are separate because the other suites load all thresholds.
rule_files:
  - ../../roles/monitoring/files/rules/monitoring.yml
evaluation_interval: 1m
tests:
  - name: 'MonitoringThresholdsMissing: fires if one threshold is missing'
    interval: 1m
    input_series:
      - {series: 'cistern:threshold:memory_ratio', values: '1x2 stale'}
      - {series: 'cistern:threshold:hit_rate', values: '1x30'}
      - {series: 'cistern:threshold:xid_age', values: '1x30'}
      - {series: 'cistern:threshold:etcd_space_ratio', values: '1x30'}
      - {series: 'cistern:threshold:hit_rate_lookups', values: '1x30'}
      - {series: 'cistern:threshold:evictions', values: '1x30'}
      - {series: 'cistern:threshold:connections_ratio', values: '1x30'}
      - {series: 'cistern:threshold:latency_seconds', values: '1x30'}
      - {series: 'cistern:threshold:slow_commands', values: '1x30'}
      - {series: 'cistern:threshold:replica_lag_bytes', values: '1x30'}
      - {series: 'cistern:threshold:snapshot_age_seconds', values: '1x30'}
      - {series: 'cistern:threshold:cache_without_ttl_ratio', values: '1x30'}
      - {series: 'cistern:threshold:cache_over_ttl_ratio', values: '1x30'}
      - {series: 'cistern:threshold:cache_unknown_ratio', values: '1x30'}
      - {series: 'cistern:threshold:cache_scan_age_seconds', values: '1x30'}
      - {series: 'cistern:threshold:backup_periods', values: '1x30'}
      - {series: 'cistern:threshold:backup_verify_periods', values: '1x30'}
      - {series: 'cistern:threshold:backup_shrunk_ratio', values: '1x30'}
      - {series: 'cistern:threshold:backup_shrunk_keys', values: '1x30'}
      - {series: 'cistern:threshold:backup_shrunk_bytes', values: '1x30'}
      - {series: 'cistern:threshold:archive_waiting_seconds', values: '1x30'}
      - {series: 'cistern:threshold:disk_free_ratio', values: '1x30'}
      - {series: 'cistern:threshold:disk_critical_ratio', values: '1x30'}
      - {series: 'cistern:threshold:memory_available_ratio', values: '1x30'}
      - {series: 'cistern:threshold:clock_offset_seconds', values: '1x30'}
      - {series: 'cistern:threshold:certificate_expiry_seconds', values: '1x30'}
      - {series: 'cistern:threshold:transaction_seconds', values: '1x30'}
      - {series: 'cistern:threshold:replication_slot_bytes', values: '1x30'}
    alert_rule_test:
      - {eval_time: 7m, alertname: MonitoringThresholdsMissing, exp_alerts: []}
      - eval_time: 8m
        alertname: MonitoringThresholdsMissing
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {values: '<27>'}
  - name: 'MonitoringThresholdsMissing: fires if all thresholds are missing'
    interval: 1m
    alert_rule_test:
      - {eval_time: 4m, alertname: MonitoringThresholdsMissing, exp_alerts: []}
      - eval_time: 5m
        alertname: MonitoringThresholdsMissing
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {values: '<0>'}
  - name: 'MonitoringThresholdsMissing: does not fire if all thresholds exist'
    interval: 1m
    input_series:
      - {series: 'cistern:threshold:memory_ratio', values: '1x30'}
      - {series: 'cistern:threshold:hit_rate', values: '1x30'}
      - {series: 'cistern:threshold:xid_age', values: '1x30'}
      - {series: 'cistern:threshold:etcd_space_ratio', values: '1x30'}
      - {series: 'cistern:threshold:hit_rate_lookups', values: '1x30'}
      - {series: 'cistern:threshold:evictions', values: '1x30'}
      - {series: 'cistern:threshold:connections_ratio', values: '1x30'}
      - {series: 'cistern:threshold:latency_seconds', values: '1x30'}
      - {series: 'cistern:threshold:slow_commands', values: '1x30'}
      - {series: 'cistern:threshold:replica_lag_bytes', values: '1x30'}
      - {series: 'cistern:threshold:snapshot_age_seconds', values: '1x30'}
      - {series: 'cistern:threshold:cache_without_ttl_ratio', values: '1x30'}
      - {series: 'cistern:threshold:cache_over_ttl_ratio', values: '1x30'}
      - {series: 'cistern:threshold:cache_unknown_ratio', values: '1x30'}
      - {series: 'cistern:threshold:cache_scan_age_seconds', values: '1x30'}
      - {series: 'cistern:threshold:backup_periods', values: '1x30'}
      - {series: 'cistern:threshold:backup_verify_periods', values: '1x30'}
      - {series: 'cistern:threshold:backup_shrunk_ratio', values: '1x30'}
      - {series: 'cistern:threshold:backup_shrunk_keys', values: '1x30'}
      - {series: 'cistern:threshold:backup_shrunk_bytes', values: '1x30'}
      - {series: 'cistern:threshold:archive_waiting_seconds', values: '1x30'}
      - {series: 'cistern:threshold:disk_free_ratio', values: '1x30'}
      - {series: 'cistern:threshold:disk_critical_ratio', values: '1x30'}
      - {series: 'cistern:threshold:memory_available_ratio', values: '1x30'}
      - {series: 'cistern:threshold:clock_offset_seconds', values: '1x30'}
      - {series: 'cistern:threshold:certificate_expiry_seconds', values: '1x30'}
      - {series: 'cistern:threshold:transaction_seconds', values: '1x30'}
      - {series: 'cistern:threshold:replication_slot_bytes', values: '1x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: MonitoringThresholdsMissing, exp_alerts: []}
