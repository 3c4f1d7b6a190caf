# Cases for citus_backup.yml that span days. They use a longer evaluation interval to run quickly.
rule_files:
  - rules/thresholds.yml
  - ../../roles/monitoring/files/rules/citus_backup.yml
group_eval_order: [thresholds, citus_backup]
evaluation_interval: 5m
tests:
  - name: 'CitusBackupUnverified: fires after eight days without any verification'
    interval: 5m
    input_series:
      - {series: 'cistern_citus_backup_verified_timestamp_seconds{job="node", instance="worker1", deployment="citus"}', values: '0x2320'}
      - {series: 'cistern_citus_backup_verify_period_seconds{job="node", instance="worker1", deployment="citus"}', values: '604800x2320'}
      # A new node, a verified one, and one without a verification schedule.
      - {series: 'cistern_citus_backup_verified_timestamp_seconds{job="node", instance="new", deployment="citus"}', values: '_x1 0x2319'}
      - {series: 'cistern_citus_backup_verify_period_seconds{job="node", instance="new", deployment="citus"}', values: '604800x2320'}
      - {series: 'cistern_citus_backup_verified_timestamp_seconds{job="node", instance="coordinator", deployment="citus"}', values: '0x1800 540000x520'}
      - {series: 'cistern_citus_backup_verify_period_seconds{job="node", instance="coordinator", deployment="citus"}', values: '604800x2320'}
      - {series: 'cistern_citus_backup_verified_timestamp_seconds{job="node", instance="worker2", deployment="citus"}', values: '0x2320'}
    alert_rule_test:
      - {eval_time: 11530m, alertname: CitusBackupUnverified, exp_alerts: []}
      - eval_time: 11535m
        alertname: CitusBackupUnverified
        exp_alerts:
          - exp_labels: {deployment: citus, instance: worker1, job: node, severity: warning}
            exp_annotations: {values: '<citus><worker1>'}
