# Does each alert of citus_backup.yml fire when it should, and not when it should not? `make alerts`.
rule_files:
  - rules/thresholds.yml
  - ../../roles/monitoring/files/rules/citus_backup.yml
group_eval_order: [thresholds, citus_backup]
evaluation_interval: 1m
tests:
  - name: 'CitusBackupOld: two periods and a half, and a quarter of an hour'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_timestamp_seconds{job="node", instance="worker1", deployment="citus"}', values: '-9900x60'}
      - {series: 'cistern_citus_backup_period_seconds{job="node", instance="worker1", deployment="citus"}', values: '3600x60'}
      # that another node has one does not help this one
      - {series: 'cistern_citus_backup_timestamp_seconds{job="node", instance="coordinator", deployment="citus"}', values: '0x60'}
      - {series: 'cistern_citus_backup_period_seconds{job="node", instance="coordinator", deployment="citus"}', values: '3600x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: CitusBackupOld, exp_alerts: []}
      - eval_time: 6m
        alertname: CitusBackupOld
        exp_alerts:
          - exp_labels: {deployment: citus, instance: worker1, job: node, severity: critical}
            exp_annotations: {values: '<citus><2h 51m 0s><worker1>'}
  - name: 'CitusBackupOld: exactly two periods and a half, and a quarter of an hour'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_timestamp_seconds{job="node", instance="worker1", deployment="citus"}', values: '-9600x60'}
      - {series: 'cistern_citus_backup_period_seconds{job="node", instance="worker1", deployment="citus"}', values: '3600x60'}
      - {series: 'cistern_citus_backup_backups{job="node", instance="worker1", deployment="citus"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: CitusBackupOld, exp_alerts: []}
      - {eval_time: 10m, alertname: CitusBackupOld, exp_alerts: []}
  - name: 'CitusBackupOld: a day without one'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_backups{job="node", instance="worker1", deployment="citus"}', values: '0x1600'}
      # one that is new, one that has its first backup since, one that has lost its last
      - {series: 'cistern_citus_backup_backups{job="node", instance="new", deployment="citus"}', values: '_x200 0x1400'}
      - {series: 'cistern_citus_backup_backups{job="node", instance="since", deployment="citus"}', values: '0x1400 1x200'}
      - {series: 'cistern_citus_backup_backups{job="node", instance="lost", deployment="citus"}', values: '1x700 0x900'}
    alert_rule_test:
      - {eval_time: 1444m, alertname: CitusBackupOld, exp_alerts: []}
      - eval_time: 1445m
        alertname: CitusBackupOld
        exp_alerts:
          - exp_labels: {deployment: citus, instance: worker1, job: node, severity: critical}
            exp_annotations: {values: '<citus><worker1>'}
      - eval_time: 1600m
        alertname: CitusBackupOld
        exp_alerts:
          - exp_labels: {deployment: citus, instance: worker1, job: node, severity: critical}
            exp_annotations: {values: '<citus><worker1>'}
  - name: 'CitusBackupOld: declared for a day, and no node tells of any'
    interval: 1m
    input_series:
      - {series: 'cistern:citus_backup_declared{deployment="citus"}', values: '1x1600'}
    alert_rule_test:
      - {eval_time: 1444m, alertname: CitusBackupOld, exp_alerts: []}
      - eval_time: 1445m
        alertname: CitusBackupOld
        exp_alerts:
          - exp_labels: {deployment: citus, severity: critical}
            exp_annotations: {values: '<citus>'}
  - name: 'CitusBackupOld: declared, and one node tells of some'
    interval: 1m
    input_series:
      - {series: 'cistern:citus_backup_declared{deployment="citus"}', values: '1x1600'}
      - {series: 'cistern_citus_backup_backups{job="node", instance="worker1", deployment="citus"}', values: '1x1600'}
    alert_rule_test:
      - {eval_time: 1600m, alertname: CitusBackupOld, exp_alerts: []}
  - name: 'CitusBackupFailed: one with a backup before, and one without'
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
  - name: 'CitusBackupFailed: one that does not reach the repository, and one that was taken in the next run'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_run_success{job="node", instance="worker1", deployment="citus"}', values: '0x60'}
      - {series: 'cistern_citus_backup_repository_reachable{job="node", instance="worker1", deployment="citus"}', values: '0x60'}
      - {series: 'cistern_citus_backup_run_success{job="node", instance="worker2", deployment="citus"}', values: '0x9 1x50'}
      - {series: 'cistern_citus_backup_repository_reachable{job="node", instance="worker2", deployment="citus"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 10m, alertname: CitusBackupFailed, exp_alerts: []}
      - {eval_time: 30m, alertname: CitusBackupFailed, exp_alerts: []}
  - name: 'CitusBackupRepositoryUnreachable: one of two machines'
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
  - name: 'CitusBackupRepositoryUnreachable: a run that fails of something else, and one that reaches it again'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_repository_reachable{job="node", instance="worker1", deployment="citus"}', values: '1x60'}
      - {series: 'cistern_citus_backup_run_success{job="node", instance="worker1", deployment="citus"}', values: '0x60'}
      - {series: 'cistern_citus_backup_repository_reachable{job="node", instance="worker2", deployment="citus"}', values: '0x4 1x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: CitusBackupRepositoryUnreachable, exp_alerts: []}
      - {eval_time: 20m, alertname: CitusBackupRepositoryUnreachable, exp_alerts: []}
  - name: 'CitusArchiveFailing: a segment that waits for a second too long'
    interval: 1m
    input_series:
      - {series: 'citus_archive_waiting_seconds{job="postgresql", instance="worker1", deployment="citus", server="s:5432"}', values: '0 901x60'}
      - {series: 'cistern_citus_backup_check_success{job="node", instance="worker1", deployment="citus"}', values: '1x60'}
      # nobody has checked yet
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
  - name: 'CitusArchiveFailing: two checks in a row'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_check_success{job="node", instance="worker1", deployment="citus"}', values: '1 0x100'}
      - {series: 'citus_archive_waiting_seconds{job="postgresql", instance="worker1", deployment="citus", server="s:5432"}', values: '0x100'}
      # both of one node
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
  - name: 'CitusArchiveFailing: one that waits for a quarter of an hour, and a check that failed once'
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
  - name: 'CitusRestorePointOld: two periods and a half, and a quarter of an hour'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_point_timestamp_seconds{job="node", instance="coordinator", deployment="citus"}', values: '60x200'}
      - {series: 'cistern_citus_backup_point_period_seconds{job="node", instance="coordinator", deployment="citus"}', values: '3600x200'}
    alert_rule_test:
      - {eval_time: 171m, alertname: CitusRestorePointOld, exp_alerts: []}
      - eval_time: 172m
        alertname: CitusRestorePointOld
        exp_alerts:
          - exp_labels: {deployment: citus, instance: coordinator, job: node, severity: warning}
            exp_annotations: {values: '<citus><2h 51m 0s>'}
  - name: 'CitusRestorePointOld: exactly two periods and a half, and a quarter of an hour, and then there is one'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_point_timestamp_seconds{job="node", instance="coordinator", deployment="citus"}', values: '60x166 9960x40'}
      - {series: 'cistern_citus_backup_point_period_seconds{job="node", instance="coordinator", deployment="citus"}', values: '3600x200'}
    alert_rule_test:
      - {eval_time: 171m, alertname: CitusRestorePointOld, exp_alerts: []}
      - {eval_time: 190m, alertname: CitusRestorePointOld, exp_alerts: []}
  - name: 'CitusRestorePointOld: a day without one'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_point_timestamp_seconds{job="node", instance="coordinator", deployment="citus"}', values: '0x1600'}
      - {series: 'cistern_citus_backup_point_period_seconds{job="node", instance="coordinator", deployment="citus"}', values: '3600x1600'}
      # one that is new
      - {series: 'cistern_citus_backup_point_timestamp_seconds{job="node", instance="other1", deployment="other"}', values: '_x200 0x1400'}
      - {series: 'cistern_citus_backup_point_period_seconds{job="node", instance="other1", deployment="other"}', values: '3600x1600'}
    alert_rule_test:
      - {eval_time: 1444m, alertname: CitusRestorePointOld, exp_alerts: []}
      - eval_time: 1445m
        alertname: CitusRestorePointOld
        exp_alerts:
          - exp_labels: {deployment: citus, instance: coordinator, job: node, severity: warning}
            exp_annotations: {values: '<citus>'}
  - name: 'CitusBackupVerificationFailed: one of two nodes'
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
  - name: 'CitusBackupVerificationFailed: it was verified in the next run'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_verify_success{job="node", instance="worker1", deployment="citus"}', values: '0x4 1x60'}
      - {series: 'cistern_citus_backup_verified_timestamp_seconds{job="node", instance="worker1", deployment="citus"}', values: '0x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: CitusBackupVerificationFailed, exp_alerts: []}
      - {eval_time: 20m, alertname: CitusBackupVerificationFailed, exp_alerts: []}
  - name: 'CitusBackupUnverified: two periods and a half'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_verified_timestamp_seconds{job="node", instance="worker1", deployment="citus"}', values: '60x200'}
      - {series: 'cistern_citus_backup_verify_period_seconds{job="node", instance="worker1", deployment="citus"}', values: '3600x200'}
      # one that is new, one that was verified later, one that never is by its schedule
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
  - name: 'CitusBackupUnverified: exactly two periods and a half, and then it is verified'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_verified_timestamp_seconds{job="node", instance="worker1", deployment="citus"}', values: '60x151 9060x40'}
      - {series: 'cistern_citus_backup_verify_period_seconds{job="node", instance="worker1", deployment="citus"}', values: '3600x200'}
    alert_rule_test:
      - {eval_time: 170m, alertname: CitusBackupUnverified, exp_alerts: []}
  - name: 'CitusBackupShrunk: less than half of a gibibyte'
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
      - {series: 'cistern_citus_backup_point_shrunk_ratio{job="node", instance="db1", deployment="citus"}', values: '0.25x30 0.5x30'}
    alert_rule_test:
      - eval_time: 30m
        alertname: CitusBackupShrunk
        exp_alerts:
          - exp_labels: {deployment: citus, instance: db1, job: node, severity: warning}
            exp_annotations: {values: '<citus><db1><25%>'}
      - {eval_time: 32m, alertname: CitusBackupShrunk, exp_alerts: []}
  - name: 'CitusBackupShrunk: half of it, a small one, and the first one'
    interval: 1m
    input_series:
      - {series: 'cistern_citus_backup_bytes{job="node", instance="worker1", deployment="citus"}', values: '536870912x60'}
      - {series: 'cistern_citus_backup_previous_bytes{job="node", instance="worker1", deployment="citus"}', values: '1073741824x60'}
      - {series: 'cistern_citus_backup_bytes{job="node", instance="worker2", deployment="citus"}', values: '1000x60'}
      - {series: 'cistern_citus_backup_previous_bytes{job="node", instance="worker2", deployment="citus"}', values: '1073741823x60'}
      - {series: 'cistern_citus_backup_bytes{job="node", instance="worker3", deployment="citus"}', values: '1073741824x60'}
    alert_rule_test:
      - {eval_time: 20m, alertname: CitusBackupShrunk, exp_alerts: []}
