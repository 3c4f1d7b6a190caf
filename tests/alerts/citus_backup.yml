# promtool tests for the rules in citus_backup.yml. Run them with `make alerts`.
rule_files:
  - rules/thresholds.yml
  - ../../roles/monitoring/files/rules/citus_backup.yml
group_eval_order: [thresholds, citus_backup]
evaluation_interval: 1m
tests:
  - name: 'CitusBackupStale: fires after 2.5 periods plus 15 minutes'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_timestamp_seconds{job="node", instance="worker1", deployment="citus"}', values: '-9900x60'}
      - {series: 'cistern_citus_backup_period_seconds{job="node", instance="worker1", deployment="citus"}', values: '3600x60'}
      # A backup of another node does not count.
      - {series: 'cistern_citus_backup_timestamp_seconds{job="node", instance="coordinator", deployment="citus"}', values: '0x60'}
      - {series: 'cistern_citus_backup_period_seconds{job="node", instance="coordinator", deployment="citus"}', values: '3600x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: CitusBackupStale, exp_alerts: []}
      - eval_time: 6m
        alertname: CitusBackupStale
        exp_alerts:
          - exp_labels: {deployment: citus, instance: worker1, job: node, severity: critical}
            exp_annotations: {values: '<citus><2h 51m 0s><worker1>'}
  - name: 'CitusBackupStale: does not fire at exactly 2.5 periods plus 15 minutes'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_timestamp_seconds{job="node", instance="worker1", deployment="citus"}', values: '-9600x60'}
      - {series: 'cistern_citus_backup_period_seconds{job="node", instance="worker1", deployment="citus"}', values: '3600x60'}
      - {series: 'cistern_citus_backup_backups{job="node", instance="worker1", deployment="citus"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: CitusBackupStale, exp_alerts: []}
      - {eval_time: 10m, alertname: CitusBackupStale, exp_alerts: []}
  - name: 'CitusBackupStale: fires after a day without a backup'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_backups{job="node", instance="worker1", deployment="citus"}', values: '0x1600'}
      # A new node, one that has since taken its first backup, and one that has lost its last backup.
      - {series: 'cistern_citus_backup_backups{job="node", instance="new", deployment="citus"}', values: '_x200 0x1400'}
      - {series: 'cistern_citus_backup_backups{job="node", instance="since", deployment="citus"}', values: '0x1400 1x200'}
      - {series: 'cistern_citus_backup_backups{job="node", instance="lost", deployment="citus"}', values: '1x700 0x900'}
    alert_rule_test:
      - {eval_time: 1444m, alertname: CitusBackupStale, exp_alerts: []}
      - eval_time: 1445m
        alertname: CitusBackupStale
        exp_alerts:
          - exp_labels: {deployment: citus, instance: worker1, job: node, severity: critical}
            exp_annotations: {values: '<citus><worker1>'}
      - eval_time: 1600m
        alertname: CitusBackupStale
        exp_alerts:
          - exp_labels: {deployment: citus, instance: worker1, job: node, severity: critical}
            exp_annotations: {values: '<citus><worker1>'}
  - name: 'CitusBackupStale: fires if backups are configured but no node reports for a day'
    interval: 1m
    input_series:
      - {series: 'cistern:citus_backup_declared{deployment="citus"}', values: '1x1600'}
    alert_rule_test:
      - {eval_time: 1444m, alertname: CitusBackupStale, exp_alerts: []}
      - eval_time: 1445m
        alertname: CitusBackupStale
        exp_alerts:
          - exp_labels: {deployment: citus, severity: critical}
            exp_annotations: {values: '<citus>'}
  - name: 'CitusBackupStale: does not fire if a node reports backups'
    interval: 1m
    input_series:
      - {series: 'cistern:citus_backup_declared{deployment="citus"}', values: '1x1600'}
      - {series: 'cistern_citus_backup_backups{job="node", instance="worker1", deployment="citus"}', values: '1x1600'}
    alert_rule_test:
      - {eval_time: 1600m, alertname: CitusBackupStale, exp_alerts: []}
  - name: 'CitusBackupFailed: fires with and without an earlier backup'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_run_success{job="node", instance="worker1", deployment="citus"}', values: '1 0x60'}
      - {series: 'cistern_citus_backup_repository_reachable{job="node", instance="worker1", deployment="citus"}', values: '1x60'}
      - {series: 'cistern_citus_backup_timestamp_seconds{job="node", instance="worker1", deployment="citus"}', values: '-3600x60'}
      - {series: 'cistern_citus_backup_run_success{job="node", instance="worker2", deployment="citus"}', values: '1 0x60'}
      - {series: 'cistern_citus_backup_repository_reachable{job="node", instance="worker2", deployment="citus"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 10m, alertname: CitusBackupFailed, exp_alerts: []}
      - eval_time: 11m
        alertname: CitusBackupFailed
        exp_alerts:
          - exp_labels: {deployment: citus, instance: worker1, job: node, severity: warning}
            exp_annotations: {values: '<citus><worker1><1h 11m 0s>'}
          - exp_labels: {deployment: citus, instance: worker2, job: node, severity: warning}
            exp_annotations: {values: '<citus><worker2>'}
  - name: 'CitusBackupFailed: ignores an unreachable repository and a successful retry'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_run_success{job="node", instance="worker1", deployment="citus"}', values: '0x60'}
      - {series: 'cistern_citus_backup_repository_reachable{job="node", instance="worker1", deployment="citus"}', values: '0x60'}
      - {series: 'cistern_citus_backup_run_success{job="node", instance="worker2", deployment="citus"}', values: '0x9 1x50'}
      - {series: 'cistern_citus_backup_repository_reachable{job="node", instance="worker2", deployment="citus"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 10m, alertname: CitusBackupFailed, exp_alerts: []}
      - {eval_time: 30m, alertname: CitusBackupFailed, exp_alerts: []}
  - name: 'CitusBackupRepositoryUnreachable: fires for the affected machine'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_repository_reachable{job="node", instance="worker1", deployment="citus"}', values: '1 0x60'}
      - {series: 'cistern_citus_backup_repository_reachable{job="node", instance="coordinator", deployment="citus"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: CitusBackupRepositoryUnreachable, exp_alerts: []}
      - eval_time: 6m
        alertname: CitusBackupRepositoryUnreachable
        exp_alerts:
          - exp_labels: {deployment: citus, instance: worker1, job: node, severity: warning}
            exp_annotations: {values: '<citus><worker1>'}
  - name: 'CitusBackupRepositoryUnreachable: ignores other failures and a recovered repository'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_repository_reachable{job="node", instance="worker1", deployment="citus"}', values: '1x60'}
      - {series: 'cistern_citus_backup_run_success{job="node", instance="worker1", deployment="citus"}', values: '0x60'}
      - {series: 'cistern_citus_backup_repository_reachable{job="node", instance="worker2", deployment="citus"}', values: '0x4 1x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: CitusBackupRepositoryUnreachable, exp_alerts: []}
      - {eval_time: 20m, alertname: CitusBackupRepositoryUnreachable, exp_alerts: []}
  - name: 'CitusArchiveFailing: fires if a segment waits longer than the threshold'
    interval: 1m
    input_series:
      - {series: 'citus_archive_waiting_seconds{job="postgresql", instance="worker1", deployment="citus", server="s:5432"}', values: '0 901x60'}
      - {series: 'cistern_citus_backup_check_success{job="node", instance="worker1", deployment="citus"}', values: '1x60'}
      # No check has run yet.
      - {series: 'citus_archive_waiting_seconds{job="postgresql", instance="worker2", deployment="citus", server="s:5432"}', values: '0 960x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: CitusArchiveFailing, exp_alerts: []}
      - eval_time: 6m
        alertname: CitusArchiveFailing
        exp_alerts:
          - exp_labels: {instance: worker1, severity: critical}
            exp_annotations: {values: '<worker1><15m 1s>'}
          - exp_labels: {instance: worker2, severity: critical}
            exp_annotations: {values: '<worker2><16m 0s>'}
  - name: 'CitusArchiveFailing: fires after two consecutive failed checks'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_check_success{job="node", instance="worker1", deployment="citus"}', values: '1 0x100'}
      - {series: 'citus_archive_waiting_seconds{job="postgresql", instance="worker1", deployment="citus", server="s:5432"}', values: '0x100'}
      # Both conditions on one node.
      - {series: 'cistern_citus_backup_check_success{job="node", instance="worker2", deployment="citus"}', values: '1 0x100'}
      - {series: 'citus_archive_waiting_seconds{job="postgresql", instance="worker2", deployment="citus", server="s:5432"}', values: '0x65 901x35'}
    alert_rule_test:
      - {eval_time: 69m, alertname: CitusArchiveFailing, exp_alerts: []}
      - eval_time: 72m
        alertname: CitusArchiveFailing
        exp_alerts:
          - exp_labels: {instance: worker1, severity: critical}
            exp_annotations: {values: '<worker1>'}
          - exp_labels: {instance: worker2, severity: critical}
            exp_annotations: {values: '<worker2><15m 1s>'}
  - name: 'CitusArchiveFailing: ignores a wait of exactly 15 minutes and a single failed check'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_check_success{job="node", instance="worker1", deployment="citus"}', values: '1x100'}
      - {series: 'citus_archive_waiting_seconds{job="postgresql", instance="worker1", deployment="citus", server="s:5432"}', values: '900x100'}
      - {series: 'cistern_citus_backup_check_success{job="node", instance="worker2", deployment="citus"}', values: '1 0x60 1x40'}
      - {series: 'citus_archive_waiting_seconds{job="postgresql", instance="worker2", deployment="citus", server="s:5432"}', values: '0x100'}
    alert_rule_test:
      - {eval_time: 30m, alertname: CitusArchiveFailing, exp_alerts: []}
      - {eval_time: 72m, alertname: CitusArchiveFailing, exp_alerts: []}
      - {eval_time: 90m, alertname: CitusArchiveFailing, exp_alerts: []}
  - name: 'CitusRestorePointStale: fires after 2.5 periods plus 5 minutes'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_restore_point_timestamp_seconds{job="node", instance="coordinator", deployment="citus"}', values: '60x200'}
      - {series: 'cistern_citus_backup_restore_point_period_seconds{job="node", instance="coordinator", deployment="citus"}', values: '3600x200'}
    alert_rule_test:
      - {eval_time: 161m, alertname: CitusRestorePointStale, exp_alerts: []}
      - eval_time: 162m
        alertname: CitusRestorePointStale
        exp_alerts:
          - exp_labels: {deployment: citus, instance: coordinator, job: node, severity: warning}
            exp_annotations: {values: '<citus><2h 41m 0s>'}
  - name: 'CitusRestorePointStale: does not fire at exactly 2.5 periods plus 5 minutes'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_restore_point_timestamp_seconds{job="node", instance="coordinator", deployment="citus"}', values: '60x156 9360x50'}
      - {series: 'cistern_citus_backup_restore_point_period_seconds{job="node", instance="coordinator", deployment="citus"}', values: '3600x200'}
    alert_rule_test:
      - {eval_time: 161m, alertname: CitusRestorePointStale, exp_alerts: []}
      - {eval_time: 190m, alertname: CitusRestorePointStale, exp_alerts: []}
  - name: 'CitusRestorePointStale: fires after a day without a restore point'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_restore_point_timestamp_seconds{job="node", instance="coordinator", deployment="citus"}', values: '0x1600'}
      - {series: 'cistern_citus_backup_restore_point_period_seconds{job="node", instance="coordinator", deployment="citus"}', values: '3600x1600'}
      # A new cluster.
      - {series: 'cistern_citus_backup_restore_point_timestamp_seconds{job="node", instance="other1", deployment="other"}', values: '_x200 0x1400'}
      - {series: 'cistern_citus_backup_restore_point_period_seconds{job="node", instance="other1", deployment="other"}', values: '3600x1600'}
    alert_rule_test:
      - {eval_time: 1444m, alertname: CitusRestorePointStale, exp_alerts: []}
      - eval_time: 1445m
        alertname: CitusRestorePointStale
        exp_alerts:
          - exp_labels: {deployment: citus, instance: coordinator, job: node, severity: warning}
            exp_annotations: {values: '<citus>'}
  - name: 'CitusBackupVerificationFailed: fires for the affected node'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_verify_success{job="node", instance="worker1", deployment="citus"}', values: '1 0x60'}
      - {series: 'cistern_citus_backup_verify_success{job="node", instance="coordinator", deployment="citus"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: CitusBackupVerificationFailed, exp_alerts: []}
      - eval_time: 6m
        alertname: CitusBackupVerificationFailed
        exp_alerts:
          - exp_labels: {deployment: citus, instance: worker1, job: node, severity: critical}
            exp_annotations: {values: '<citus><worker1>'}
  - name: 'CitusBackupVerificationFailed: ignores a successful retry'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_verify_success{job="node", instance="worker1", deployment="citus"}', values: '0x4 1x60'}
      - {series: 'cistern_citus_backup_verified_timestamp_seconds{job="node", instance="worker1", deployment="citus"}', values: '0x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: CitusBackupVerificationFailed, exp_alerts: []}
      - {eval_time: 20m, alertname: CitusBackupVerificationFailed, exp_alerts: []}
  - name: 'CitusBackupUnverified: fires after 2.5 periods'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_verified_timestamp_seconds{job="node", instance="worker1", deployment="citus"}', values: '60x200'}
      - {series: 'cistern_citus_backup_verify_period_seconds{job="node", instance="worker1", deployment="citus"}', values: '3600x200'}
      # A new node, one that was verified later, and one without a verification schedule.
      - {series: 'cistern_citus_backup_verified_timestamp_seconds{job="node", instance="new", deployment="citus"}', values: '0x200'}
      - {series: 'cistern_citus_backup_verify_period_seconds{job="node", instance="new", deployment="citus"}', values: '3600x200'}
      - {series: 'cistern_citus_backup_verified_timestamp_seconds{job="node", instance="coordinator", deployment="citus"}', values: '3600x200'}
      - {series: 'cistern_citus_backup_verify_period_seconds{job="node", instance="coordinator", deployment="citus"}', values: '3600x200'}
      - {series: 'cistern_citus_backup_verified_timestamp_seconds{job="node", instance="worker2", deployment="citus"}', values: '60x200'}
    alert_rule_test:
      - {eval_time: 166m, alertname: CitusBackupUnverified, exp_alerts: []}
      - eval_time: 167m
        alertname: CitusBackupUnverified
        exp_alerts:
          - exp_labels: {deployment: citus, instance: worker1, job: node, severity: warning}
            exp_annotations: {values: '<citus><worker1><2h 46m 0s>'}
  - name: 'CitusBackupUnverified: does not fire at exactly 2.5 periods'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_verified_timestamp_seconds{job="node", instance="worker1", deployment="citus"}', values: '60x151 9060x40'}
      - {series: 'cistern_citus_backup_verify_period_seconds{job="node", instance="worker1", deployment="citus"}', values: '3600x200'}
    alert_rule_test:
      - {eval_time: 170m, alertname: CitusBackupUnverified, exp_alerts: []}
  - name: 'CitusBackupShrunk: fires if a 1 GiB backup shrinks by more than half'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_bytes{job="node", instance="worker1", deployment="citus"}', values: '1073741824 535796759x60'}
      - {series: 'cistern_citus_backup_previous_bytes{job="node", instance="worker1", deployment="citus"}', values: '1073741824x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: CitusBackupShrunk, exp_alerts: []}
      - eval_time: 6m
        alertname: CitusBackupShrunk
        exp_alerts:
          - exp_labels: {deployment: citus, instance: worker1, job: node, severity: warning}
            exp_annotations: {values: '<citus><worker1><49.9%>'}
  - name: 'CitusBackupShrunk: fires while the newest restore point is shrunk'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_restore_point_shrunk_ratio{job="node", instance="db1", deployment="citus"}', values: '0.25x30 0.5x30'}
    alert_rule_test:
      - eval_time: 30m
        alertname: CitusBackupShrunk
        exp_alerts:
          - exp_labels: {deployment: citus, instance: db1, job: node, severity: warning}
            exp_annotations: {values: '<citus><db1><25%>'}
      - {eval_time: 32m, alertname: CitusBackupShrunk, exp_alerts: []}
  - name: 'CitusBackupShrunk: ignores exactly half, small backups and the first backup'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_bytes{job="node", instance="worker1", deployment="citus"}', values: '536870912x60'}
      - {series: 'cistern_citus_backup_previous_bytes{job="node", instance="worker1", deployment="citus"}', values: '1073741824x60'}
      - {series: 'cistern_citus_backup_bytes{job="node", instance="worker2", deployment="citus"}', values: '1000x60'}
      - {series: 'cistern_citus_backup_previous_bytes{job="node", instance="worker2", deployment="citus"}', values: '1073741823x60'}
      - {series: 'cistern_citus_backup_bytes{job="node", instance="worker3", deployment="citus"}', values: '1073741824x60'}
    alert_rule_test:
      - {eval_time: 20m, alertname: CitusBackupShrunk, exp_alerts: []}
