# Cases for backup.yml that span days. They use a longer evaluation interval to run quickly.
rule_files:
  - rules/thresholds.yml
  - ../../roles/monitoring/files/rules/backup.yml
group_eval_order: [thresholds, backup]
evaluation_interval: 5m
tests:
  - name: 'RedisBackupUnverified: fires after eight days without any verification'
    interval: 5m
    input_series:
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '0x2320'}
      - {series: 'cistern_redis_backup_verify_period_seconds{job="node", instance="redis2", deployment="cache"}', values: '3600x2320'}
      # A new deployment, a verified one, and one without a verification schedule.
      - series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="redis2", deployment="new"}'
        values: '_x1 0x2319'
      - {series: 'cistern_redis_backup_verify_period_seconds{job="node", instance="redis2", deployment="new"}', values: '604800x2320'}
      - series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="redis2", deployment="other"}'
        values: '0x1800 540000x520'
      - {series: 'cistern_redis_backup_verify_period_seconds{job="node", instance="redis2", deployment="other"}', values: '604800x2320'}
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="redis2", deployment="sessions"}', values: '0x2320'}
    alert_rule_test:
      - {eval_time: 11530m, alertname: RedisBackupUnverified, exp_alerts: []}
      - eval_time: 11535m
        alertname: RedisBackupUnverified
        exp_alerts:
          - exp_labels: {deployment: cache, severity: warning}
            exp_annotations: {values: '<cache>'}
