# Does each alert of backup.yml fire when it should, and not when it should not? `make alerts`.
rule_files:
  - rules/thresholds.yml
  - ../../roles/monitoring/files/rules/backup.yml
group_eval_order: [thresholds, backup]
evaluation_interval: 1m
tests:
  - name: 'RedisBackupOld: two periods and a half, and a quarter of an hour'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '-9900x60'}
      - {series: 'cistern_redis_backup_period_seconds{job="node", instance="redis2", deployment="cache"}', values: '3600x60'}
      # not every host has heard of the new schedule yet
      - {series: 'cistern_redis_backup_period_seconds{job="node", instance="redis3", deployment="cache"}', values: '1800x60'}
      # the one host has not run since, and the other has taken one
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="other"}', values: '-9900x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis3", deployment="other"}', values: '-3600x60'}
      - {series: 'cistern_redis_backup_period_seconds{job="node", instance="redis2", deployment="other"}', values: '3600x60'}
      - {series: 'cistern:redis_replicas{deployment="other"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: RedisBackupOld, exp_alerts: []}
      - eval_time: 6m
        alertname: RedisBackupOld
        exp_alerts:
          - exp_labels: {deployment: cache, severity: critical}
            exp_annotations: {values: '<cache><2h 51m 0s>'}
  - name: 'RedisBackupOld: exactly two periods and a half, and a quarter of an hour'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_backup_declared{deployment="cache"}', values: '1x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '-9600x60'}
      - {series: 'cistern_redis_backup_period_seconds{job="node", instance="redis2", deployment="cache"}', values: '3600x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: RedisBackupOld, exp_alerts: []}
      - {eval_time: 10m, alertname: RedisBackupOld, exp_alerts: []}
  - name: 'RedisBackupOld: instances by themselves, of which one has an old backup'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_replicas{deployment="sessions"}', values: '0x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="s1", deployment="sessions"}', values: '0x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="s2", deployment="sessions"}', values: '-9900x60'}
      - {series: 'cistern_redis_backup_period_seconds{job="node", instance="s1", deployment="sessions"}', values: '3600x60'}
      - {series: 'cistern_redis_backup_period_seconds{job="node", instance="s2", deployment="sessions"}', values: '3600x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: RedisBackupOld, exp_alerts: []}
      - eval_time: 6m
        alertname: RedisBackupOld
        exp_alerts:
          - exp_labels: {deployment: sessions, severity: critical}
            exp_annotations: {values: '<sessions><2h 51m 0s>'}
  - name: 'RedisBackupOld: a cluster, of which one node has not run since'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_replicas{deployment="feed"}', values: '0x60'}
      - {series: 'cistern:redis_nodes{deployment="feed"}', values: '6x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="feed1", deployment="feed"}', values: '0x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="feed2", deployment="feed"}', values: '-9900x60'}
      - {series: 'cistern_redis_backup_period_seconds{job="node", instance="feed1", deployment="feed"}', values: '3600x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: RedisBackupOld, exp_alerts: []}
      - {eval_time: 30m, alertname: RedisBackupOld, exp_alerts: []}
  - name: 'RedisBackupOld: declared for a day, and nobody has told of one'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_backup_declared{deployment="cache"}', values: '1x1600'}
      # a run that takes none tells how it ended
      - {series: 'cistern_redis_backup_run_success{job="node", instance="redis2", deployment="cache"}', values: '0x1600'}
      # one that is taken in time, one that is not declared any more, one that its host tells of no more
      - {series: 'cistern:redis_backup_declared{deployment="other"}', values: '1x1600'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="other"}', values: '86400x1600'}
      - {series: 'cistern_redis_backup_period_seconds{job="node", instance="redis2", deployment="other"}', values: '3600x1600'}
      - {series: 'cistern:redis_backup_declared{deployment="gone"}', values: '1x1400 stale'}
      - {series: 'cistern:redis_backup_declared{deployment="silent"}', values: '1x1600'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="silent"}', values: '0x100 stale'}
      - {series: 'cistern_redis_backup_period_seconds{job="node", instance="redis2", deployment="silent"}', values: '86400x100 stale'}
    alert_rule_test:
      - {eval_time: 1444m, alertname: RedisBackupOld, exp_alerts: []}
      - eval_time: 1445m
        alertname: RedisBackupOld
        exp_alerts:
          - exp_labels: {deployment: cache, severity: critical}
            exp_annotations: {values: '<cache>'}
      - eval_time: 1540m
        alertname: RedisBackupOld
        exp_alerts:
          - exp_labels: {deployment: cache, severity: critical}
            exp_annotations: {values: '<cache>'}
      - eval_time: 1550m
        alertname: RedisBackupOld
        exp_alerts:
          - exp_labels: {deployment: cache, severity: critical}
            exp_annotations: {values: '<cache>'}
          - exp_labels: {deployment: silent, severity: critical}
            exp_annotations: {values: '<silent>'}
  - name: 'RedisBackupFailed: nobody has taken one since'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_run_success{job="node", instance="redis2", deployment="cache"}', values: '1 0x60'}
      - {series: 'cistern_redis_backup_run_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '120x60'}
      - {series: 'cistern_redis_backup_repository_reachable{job="node", instance="redis2", deployment="cache"}', values: '1x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '-3600x60'}
      - {series: 'cistern_redis_backup_run_success{job="node", instance="redis3", deployment="cache"}', values: '1x60'}
      - {series: 'cistern_redis_backup_run_timestamp_seconds{job="node", instance="redis3", deployment="cache"}', values: '120x60'}
      - {series: 'cistern_redis_backup_repository_reachable{job="node", instance="redis3", deployment="cache"}', values: '1x60'}
      # more than two minutes before the run that failed
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis3", deployment="cache"}', values: '0x60'}
    alert_rule_test:
      - {eval_time: 10m, alertname: RedisBackupFailed, exp_alerts: []}
      - eval_time: 11m
        alertname: RedisBackupFailed
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis2, job: node, severity: warning}
            exp_annotations: {values: '<cache><redis2><11m 0s>'}
  - name: 'RedisBackupFailed: there was never one'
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
  - name: 'RedisBackupFailed: instances by themselves, of which another has one'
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
  - name: 'RedisBackupFailed: another host has taken one, a moment before or after; the repository is away'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_run_success{job="node", instance="redis2", deployment="cache"}', values: '0x60'}
      - {series: 'cistern_redis_backup_run_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '119x60'}
      - {series: 'cistern_redis_backup_repository_reachable{job="node", instance="redis2", deployment="cache"}', values: '1x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '-3600x60'}
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis3", deployment="cache"}', values: '0x60'}
      # the copy takes a while, and is told of when it is done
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
  - name: 'RedisBackupRepositoryUnreachable: on one host'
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
  - name: 'RedisBackupRepositoryUnreachable: a run that fails of something else, and one that reaches it again'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_repository_reachable{job="node", instance="redis2", deployment="cache"}', values: '1x60'}
      - {series: 'cistern_redis_backup_run_success{job="node", instance="redis2", deployment="cache"}', values: '0x60'}
      - {series: 'cistern_redis_backup_repository_reachable{job="node", instance="redis2", deployment="other"}', values: '0x4 1x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: RedisBackupRepositoryUnreachable, exp_alerts: []}
      - {eval_time: 20m, alertname: RedisBackupRepositoryUnreachable, exp_alerts: []}
  - name: 'RedisBackupVerificationFailed: no other one was verified since'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_verify_success{job="node", instance="redis2", deployment="cache"}', values: '1 0x60'}
      - {series: 'cistern_redis_backup_verify_run_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '1000x60'}
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '400x60'}
      - {series: 'cistern_redis_backup_verify_success{job="node", instance="redis3", deployment="cache"}', values: '1x60'}
      # more than two minutes before
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="redis3", deployment="cache"}', values: '880x60'}
    alert_rule_test:
      - {eval_time: 15m, alertname: RedisBackupVerificationFailed, exp_alerts: []}
      - eval_time: 16m
        alertname: RedisBackupVerificationFailed
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis2, job: node, severity: critical}
            exp_annotations: {values: '<cache><redis2>'}
  - name: 'RedisBackupVerificationFailed: instances by themselves, of which another was verified'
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
  - name: 'RedisBackupVerificationFailed: another host has verified one, within two minutes or while this is new'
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
  - name: 'RedisBackupUnverified: two periods and a half'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '60x200'}
      - {series: 'cistern_redis_backup_verify_period_seconds{job="node", instance="redis2", deployment="cache"}', values: '3600x200'}
      # not every host has heard of the new schedule yet
      - {series: 'cistern_redis_backup_verify_period_seconds{job="node", instance="redis3", deployment="cache"}', values: '1800x200'}
      # the other host has verified one; by its schedule never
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
  - name: 'RedisBackupUnverified: exactly two periods and a half, and then it is verified'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_verified_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '60x151 9060x40'}
      - {series: 'cistern_redis_backup_verify_period_seconds{job="node", instance="redis2", deployment="cache"}', values: '3600x200'}
    alert_rule_test:
      - {eval_time: 170m, alertname: RedisBackupUnverified, exp_alerts: []}
  - name: 'RedisBackupUnverified: instances by themselves, of which one was not verified for long'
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
  - name: 'RedisBackupShrunk: fewer than half, of as many as it takes'
    interval: 1m
    input_series:
      - {series: 'cistern_redis_backup_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '60x60'}
      - {series: 'cistern_redis_backup_keys{job="node", instance="redis2", deployment="cache"}', values: '1000 499x60'}
      - {series: 'cistern_redis_backup_previous_keys{job="node", instance="redis2", deployment="cache"}', values: '1000x60'}
      # it has looked while the newest one was being made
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
  - name: 'RedisBackupShrunk: instances by themselves, of which one has lost keys'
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
  - name: 'RedisBackupShrunk: half of them, a few, the first one, and a host that knows an older one'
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
