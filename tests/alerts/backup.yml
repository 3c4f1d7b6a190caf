# promtool tests for the rules in backup.yml. Run them with `make alerts`.
rule_files:
  - rules/thresholds.yml
  - ../../roles/monitoring/files/rules/backup.yml
group_eval_order: [thresholds, backup]
evaluation_interval: 1m
tests:
  - name: 'RedisBackupStale: fires after 2.5 periods plus 15 minutes'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '-9900x60'}
      - {series: 'cistern_redis_backup_period_seconds{job="node", instance="redis2", deployment="cache"}', values: '3600x60'}
      # Not every host has the new schedule yet.
      - {series: 'cistern_redis_backup_period_seconds{job="node", instance="redis3", deployment="cache"}', values: '1800x60'}
      # One host has not run since the other took a backup.
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="other"}', values: '-9900x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis3", deployment="other"}', values: '-3600x60'}
      - {series: 'cistern_redis_backup_period_seconds{job="node", instance="redis2", deployment="other"}', values: '3600x60'}
      - {series: 'cistern:redis_replicas{deployment="other"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: RedisBackupStale, exp_alerts: []}
      - eval_time: 6m
        alertname: RedisBackupStale
        exp_alerts:
          - exp_labels: {deployment: cache, severity: critical}
            exp_annotations: {values: '<cache><2h 51m 0s>'}
  - name: 'RedisBackupStale: does not fire at exactly 2.5 periods plus 15 minutes'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_backup_declared{deployment="cache"}', values: '1x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '-9600x60'}
      - {series: 'cistern_redis_backup_period_seconds{job="node", instance="redis2", deployment="cache"}', values: '3600x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: RedisBackupStale, exp_alerts: []}
      - {eval_time: 10m, alertname: RedisBackupStale, exp_alerts: []}
  - name: 'RedisBackupStale: fires if one standalone instance has an old backup'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_replicas{deployment="sessions"}', values: '0x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="s1", deployment="sessions"}', values: '0x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="s2", deployment="sessions"}', values: '-9900x60'}
      - {series: 'cistern_redis_backup_period_seconds{job="node", instance="s1", deployment="sessions"}', values: '3600x60'}
      - {series: 'cistern_redis_backup_period_seconds{job="node", instance="s2", deployment="sessions"}', values: '3600x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: RedisBackupStale, exp_alerts: []}
      - eval_time: 6m
        alertname: RedisBackupStale
        exp_alerts:
          - exp_labels: {deployment: sessions, severity: critical}
            exp_annotations: {values: '<sessions><2h 51m 0s>'}
  - name: 'RedisBackupStale: uses the newest report in a cluster'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_replicas{deployment="feed"}', values: '0x60'}
      - {series: 'cistern:redis_nodes{deployment="feed"}', values: '6x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="feed1", deployment="feed"}', values: '0x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="feed2", deployment="feed"}', values: '-9900x60'}
      - {series: 'cistern_redis_backup_period_seconds{job="node", instance="feed1", deployment="feed"}', values: '3600x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: RedisBackupStale, exp_alerts: []}
      - {eval_time: 30m, alertname: RedisBackupStale, exp_alerts: []}
  - name: 'RedisBackupStale: fires if backups are configured but none is reported for a day'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_backup_declared{deployment="cache"}', values: '1x1600'}
      # A run that takes no backup still reports its result.
      - {series: 'cistern_redis_backup_run_success{job="node", instance="redis2", deployment="cache"}', values: '0x1600'}
      # A timely backup, a deployment with backups disabled, and a host that stopped reporting.
      - {series: 'cistern:redis_backup_declared{deployment="other"}', values: '1x1600'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="other"}', values: '86400x1600'}
      - {series: 'cistern_redis_backup_period_seconds{job="node", instance="redis2", deployment="other"}', values: '3600x1600'}
      - {series: 'cistern:redis_backup_declared{deployment="gone"}', values: '1x1400 stale'}
      - {series: 'cistern:redis_backup_declared{deployment="silent"}', values: '1x1600'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="silent"}', values: '0x100 stale'}
      - {series: 'cistern_redis_backup_period_seconds{job="node", instance="redis2", deployment="silent"}', values: '86400x100 stale'}
    alert_rule_test:
      - {eval_time: 1444m, alertname: RedisBackupStale, exp_alerts: []}
      - eval_time: 1445m
        alertname: RedisBackupStale
        exp_alerts:
          - exp_labels: {deployment: cache, severity: critical}
            exp_annotations: {values: '<cache>'}
      - eval_time: 1540m
        alertname: RedisBackupStale
        exp_alerts:
          - exp_labels: {deployment: cache, severity: critical}
            exp_annotations: {values: '<cache>'}
      - eval_time: 1550m
        alertname: RedisBackupStale
        exp_alerts:
          - exp_labels: {deployment: cache, severity: critical}
            exp_annotations: {values: '<cache>'}
          - exp_labels: {deployment: silent, severity: critical}
            exp_annotations: {values: '<silent>'}
  - name: 'RedisBackupFailed: fires if no host has taken a backup since'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_run_success{job="node", instance="redis2", deployment="cache"}', values: '1 0x60'}
      - {series: 'cistern_redis_backup_run_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '120x60'}
      - {series: 'cistern_redis_backup_repository_reachable{job="node", instance="redis2", deployment="cache"}', values: '1x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '-3600x60'}
      - {series: 'cistern_redis_backup_run_success{job="node", instance="redis3", deployment="cache"}', values: '1x60'}
      - {series: 'cistern_redis_backup_run_timestamp_seconds{job="node", instance="redis3", deployment="cache"}', values: '120x60'}
      - {series: 'cistern_redis_backup_repository_reachable{job="node", instance="redis3", deployment="cache"}', values: '1x60'}
      # More than two minutes before the failed run.
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis3", deployment="cache"}', values: '0x60'}
    alert_rule_test:
      - {eval_time: 10m, alertname: RedisBackupFailed, exp_alerts: []}
      - eval_time: 11m
        alertname: RedisBackupFailed
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis2, job: node, severity: warning}
            exp_annotations: {values: '<cache><redis2><11m 0s>'}
  - name: 'RedisBackupFailed: fires if no backup exists'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_run_success{job="node", instance="redis2", deployment="cache"}', values: '0x60'}
      - {series: 'cistern_redis_backup_run_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '0x60'}
      - {series: 'cistern_redis_backup_repository_reachable{job="node", instance="redis2", deployment="cache"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 9m, alertname: RedisBackupFailed, exp_alerts: []}
      - eval_time: 10m
        alertname: RedisBackupFailed
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis2, job: node, severity: warning}
            exp_annotations: {values: '<cache><redis2>'}
  - name: 'RedisBackupFailed: fires even if another standalone instance has a backup'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_replicas{deployment="sessions"}', values: '0x60'}
      - {series: 'cistern_redis_backup_run_success{job="node", instance="s1", deployment="sessions"}', values: '0x60'}
      - {series: 'cistern_redis_backup_run_timestamp_seconds{job="node", instance="s1", deployment="sessions"}', values: '0x60'}
      - {series: 'cistern_redis_backup_repository_reachable{job="node", instance="s1", deployment="sessions"}', values: '1x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="s1", deployment="sessions"}', values: '-3600x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="s2", deployment="sessions"}', values: '30x60'}
    alert_rule_test:
      - {eval_time: 9m, alertname: RedisBackupFailed, exp_alerts: []}
      - eval_time: 10m
        alertname: RedisBackupFailed
        exp_alerts:
          - exp_labels: {deployment: sessions, instance: s1, job: node, severity: warning}
            exp_annotations: {values: '<sessions><s1><1h 10m 0s>'}
  - name: 'RedisBackupFailed: ignores failures that another host covered, and an unreachable repository'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_run_success{job="node", instance="redis2", deployment="cache"}', values: '0x60'}
      - {series: 'cistern_redis_backup_run_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '119x60'}
      - {series: 'cistern_redis_backup_repository_reachable{job="node", instance="redis2", deployment="cache"}', values: '1x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '-3600x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis3", deployment="cache"}', values: '0x60'}
      # A backup is reported only after it completes.
      - {series: 'cistern_redis_backup_run_success{job="node", instance="redis2", deployment="large"}', values: '0x60'}
      - {series: 'cistern_redis_backup_run_timestamp_seconds{job="node", instance="redis2", deployment="large"}', values: '0x60'}
      - {series: 'cistern_redis_backup_repository_reachable{job="node", instance="redis2", deployment="large"}', values: '1x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis3", deployment="large"}', values: '-3600x9 60x60'}
      - {series: 'cistern_redis_backup_run_success{job="node", instance="redis2", deployment="away"}', values: '0x60'}
      - {series: 'cistern_redis_backup_run_timestamp_seconds{job="node", instance="redis2", deployment="away"}', values: '0x60'}
      - {series: 'cistern_redis_backup_repository_reachable{job="node", instance="redis2", deployment="away"}', values: '0x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="away"}', values: '-3600x60'}
    alert_rule_test:
      - {eval_time: 10m, alertname: RedisBackupFailed, exp_alerts: []}
      - {eval_time: 30m, alertname: RedisBackupFailed, exp_alerts: []}
  - name: 'RedisBackupRepositoryUnreachable: fires for the affected host'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_repository_reachable{job="node", instance="redis2", deployment="cache"}', values: '1 0x60'}
      - {series: 'cistern_redis_backup_repository_reachable{job="node", instance="redis3", deployment="cache"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: RedisBackupRepositoryUnreachable, exp_alerts: []}
      - eval_time: 6m
        alertname: RedisBackupRepositoryUnreachable
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis2, job: node, severity: warning}
            exp_annotations: {values: '<cache><redis2>'}
  - name: 'RedisBackupRepositoryUnreachable: ignores other failures and a recovered repository'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_repository_reachable{job="node", instance="redis2", deployment="cache"}', values: '1x60'}
      - {series: 'cistern_redis_backup_run_success{job="node", instance="redis2", deployment="cache"}', values: '0x60'}
      - {series: 'cistern_redis_backup_repository_reachable{job="node", instance="redis2", deployment="other"}', values: '0x4 1x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: RedisBackupRepositoryUnreachable, exp_alerts: []}
      - {eval_time: 20m, alertname: RedisBackupRepositoryUnreachable, exp_alerts: []}
  - name: 'RedisBackupVerificationFailed: fires if no backup was verified since'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_verify_success{job="node", instance="redis2", deployment="cache"}', values: '1 0x60'}
      - {series: 'cistern_redis_backup_verify_run_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '1000x60'}
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '400x60'}
      - {series: 'cistern_redis_backup_verify_success{job="node", instance="redis3", deployment="cache"}', values: '1x60'}
      # More than two minutes earlier.
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="redis3", deployment="cache"}', values: '880x60'}
    alert_rule_test:
      - {eval_time: 15m, alertname: RedisBackupVerificationFailed, exp_alerts: []}
      - eval_time: 16m
        alertname: RedisBackupVerificationFailed
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis2, job: node, severity: critical}
            exp_annotations: {values: '<cache><redis2>'}
  - name: 'RedisBackupVerificationFailed: fires even if another standalone instance was verified'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_replicas{deployment="sessions"}', values: '0x60'}
      - {series: 'cistern_redis_backup_verify_success{job="node", instance="s1", deployment="sessions"}', values: '0x60'}
      - {series: 'cistern_redis_backup_verify_run_timestamp_seconds{job="node", instance="s1", deployment="sessions"}', values: '1000x60'}
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="s1", deployment="sessions"}', values: '0x60'}
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="s2", deployment="sessions"}', values: '1030x60'}
    alert_rule_test:
      - {eval_time: 14m, alertname: RedisBackupVerificationFailed, exp_alerts: []}
      - eval_time: 15m
        alertname: RedisBackupVerificationFailed
        exp_alerts:
          - exp_labels: {deployment: sessions, instance: s1, job: node, severity: critical}
            exp_annotations: {values: '<sessions><s1>'}
  - name: 'RedisBackupVerificationFailed: ignores failures that a verification on another host covered'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_verify_success{job="node", instance="redis2", deployment="cache"}', values: '0x60'}
      - {series: 'cistern_redis_backup_verify_run_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '1000x60'}
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '0x60'}
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="redis3", deployment="cache"}', values: '881x60'}
      - {series: 'cistern_redis_backup_verify_success{job="node", instance="redis2", deployment="large"}', values: '0x60'}
      - {series: 'cistern_redis_backup_verify_run_timestamp_seconds{job="node", instance="redis2", deployment="large"}', values: '1000x60'}
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="redis3", deployment="large"}', values: '100x14 1700x60'}
    alert_rule_test:
      - {eval_time: 15m, alertname: RedisBackupVerificationFailed, exp_alerts: []}
      - {eval_time: 30m, alertname: RedisBackupVerificationFailed, exp_alerts: []}
  - name: 'RedisBackupUnverified: fires after 2.5 periods'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '60x200'}
      - {series: 'cistern_redis_backup_verify_period_seconds{job="node", instance="redis2", deployment="cache"}', values: '3600x200'}
      # Not every host has the new schedule yet.
      - {series: 'cistern_redis_backup_verify_period_seconds{job="node", instance="redis3", deployment="cache"}', values: '1800x200'}
      # The other host has verified a backup, although it has no verification schedule.
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="redis2", deployment="other"}', values: '60x200'}
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="redis3", deployment="other"}', values: '3600x200'}
      - {series: 'cistern_redis_backup_verify_period_seconds{job="node", instance="redis2", deployment="other"}', values: '3600x200'}
      - {series: 'cistern:redis_replicas{deployment="other"}', values: '1x200'}
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="redis2", deployment="sessions"}', values: '60x200'}
    alert_rule_test:
      - {eval_time: 166m, alertname: RedisBackupUnverified, exp_alerts: []}
      - eval_time: 167m
        alertname: RedisBackupUnverified
        exp_alerts:
          - exp_labels: {deployment: cache, severity: warning}
            exp_annotations: {values: '<cache><2h 46m 0s>'}
  - name: 'RedisBackupUnverified: does not fire at exactly 2.5 periods'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '60x151 9060x40'}
      - {series: 'cistern_redis_backup_verify_period_seconds{job="node", instance="redis2", deployment="cache"}', values: '3600x200'}
    alert_rule_test:
      - {eval_time: 170m, alertname: RedisBackupUnverified, exp_alerts: []}
  - name: 'RedisBackupUnverified: fires if one standalone instance is overdue'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_replicas{deployment="sessions"}', values: '0x200'}
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="s1", deployment="sessions"}', values: '60x200'}
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="s2", deployment="sessions"}', values: '3600x200'}
      - {series: 'cistern_redis_backup_verify_period_seconds{job="node", instance="s1", deployment="sessions"}', values: '3600x200'}
    alert_rule_test:
      - {eval_time: 166m, alertname: RedisBackupUnverified, exp_alerts: []}
      - eval_time: 167m
        alertname: RedisBackupUnverified
        exp_alerts:
          - exp_labels: {deployment: sessions, severity: warning}
            exp_annotations: {values: '<sessions><2h 46m 0s>'}
  - name: 'RedisBackupShrunk: fires if a large enough backup loses more than half of its keys'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '60x60'}
      - {series: 'cistern_redis_backup_keys{job="node", instance="redis2", deployment="cache"}', values: '1000 499x60'}
      - {series: 'cistern_redis_backup_previous_keys{job="node", instance="redis2", deployment="cache"}', values: '1000x60'}
      # This host listed the backups while the newest was in progress.
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis3", deployment="cache"}', values: '0x60'}
      - {series: 'cistern_redis_backup_keys{job="node", instance="redis3", deployment="cache"}', values: '1000x60'}
      - {series: 'cistern_redis_backup_previous_keys{job="node", instance="redis3", deployment="cache"}', values: '1000x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: RedisBackupShrunk, exp_alerts: []}
      - eval_time: 6m
        alertname: RedisBackupShrunk
        exp_alerts:
          - exp_labels: {deployment: cache, severity: warning}
            exp_annotations: {values: '<cache><49.9%>'}
  - name: 'RedisBackupShrunk: fires if one standalone instance loses keys'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_replicas{deployment="sessions"}', values: '0x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="s1", deployment="sessions"}', values: '0x60'}
      - {series: 'cistern_redis_backup_keys{job="node", instance="s1", deployment="sessions"}', values: '100x60'}
      - {series: 'cistern_redis_backup_previous_keys{job="node", instance="s1", deployment="sessions"}', values: '1000x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="s2", deployment="sessions"}', values: '-60x60'}
      - {series: 'cistern_redis_backup_keys{job="node", instance="s2", deployment="sessions"}', values: '1000x60'}
      - {series: 'cistern_redis_backup_previous_keys{job="node", instance="s2", deployment="sessions"}', values: '1000x60'}
    alert_rule_test:
      - {eval_time: 4m, alertname: RedisBackupShrunk, exp_alerts: []}
      - eval_time: 5m
        alertname: RedisBackupShrunk
        exp_alerts:
          - exp_labels: {deployment: sessions, severity: warning}
            exp_annotations: {values: '<sessions><10%>'}
  - name: 'RedisBackupShrunk: continues after a second empty backup, until the data is back'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '60x60'}
      - {series: 'cistern_redis_backup_shrunk_ratio{job="node", instance="redis2", deployment="cache"}', values: '0.1x10 1x50'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis3", deployment="cache"}', values: '0x60'}
      - {series: 'cistern_redis_backup_shrunk_ratio{job="node", instance="redis3", deployment="cache"}', values: '0x60'}
    alert_rule_test:
      - eval_time: 6m
        alertname: RedisBackupShrunk
        exp_alerts:
          - exp_labels: {deployment: cache, severity: warning}
            exp_annotations: {values: '<cache><10%>'}
      - {eval_time: 20m, alertname: RedisBackupShrunk, exp_alerts: []}
  - name: 'RedisBackupShrunk: ignores exactly half, small backups, the first backup and outdated reports'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '0x60'}
      - {series: 'cistern_redis_backup_keys{job="node", instance="redis2", deployment="cache"}', values: '500x60'}
      - {series: 'cistern_redis_backup_previous_keys{job="node", instance="redis2", deployment="cache"}', values: '1000x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="small"}', values: '0x60'}
      - {series: 'cistern_redis_backup_keys{job="node", instance="redis2", deployment="small"}', values: '0x60'}
      - {series: 'cistern_redis_backup_previous_keys{job="node", instance="redis2", deployment="small"}', values: '999x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="first"}', values: '0x60'}
      - {series: 'cistern_redis_backup_keys{job="node", instance="redis2", deployment="first"}', values: '0x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="older"}', values: '0x60'}
      - {series: 'cistern_redis_backup_keys{job="node", instance="redis2", deployment="older"}', values: '100x60'}
      - {series: 'cistern_redis_backup_previous_keys{job="node", instance="redis2", deployment="older"}', values: '1000x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis3", deployment="older"}', values: '60x60'}
      - {series: 'cistern_redis_backup_keys{job="node", instance="redis3", deployment="older"}', values: '100x60'}
      - {series: 'cistern_redis_backup_previous_keys{job="node", instance="redis3", deployment="older"}', values: '100x60'}
    alert_rule_test:
      - {eval_time: 20m, alertname: RedisBackupShrunk, exp_alerts: []}
