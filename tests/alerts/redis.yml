# promtool tests for the rules in redis.yml. Run them with `make alerts`.
rule_files:
  - rules/thresholds.yml
  - ../../roles/monitoring/files/rules/redis.yml
group_eval_order: [thresholds, redis]
evaluation_interval: 1m
tests:
  - name: 'RedisInstanceDown: fires if the exporter cannot connect'
    interval: 1m
    input_series:
      - {series: 'redis_up{job="redis", deployment="cache", instance="redis1"}', values: '1 0x30'}
      - {series: 'redis_up{job="redis", deployment="cache", instance="redis2"}', values: '1x30'}
      - series: 'redis_exporter_last_scrape_error{job="redis", deployment="cache", instance="redis1", err="dial redis: unknown network redis"}'
        values: '_ 1x30'
    alert_rule_test:
      - {eval_time: 1m, alertname: RedisInstanceDown, exp_alerts: []}
      - eval_time: 2m
        alertname: RedisInstanceDown
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis1, job: redis, severity: warning}
            exp_annotations: {values: '<cache><redis1>'}
  - name: 'RedisInstanceDown: ignores a denied command and an instance that is not scraped'
    interval: 1m
    input_series:
      - {series: 'redis_up{job="redis", deployment="cache", instance="redis1"}', values: '0x30'}
      - series: 'redis_exporter_last_scrape_error{job="redis", deployment="cache", instance="redis1", err="NOPERM no permissions"}'
        values: '1x30'
      - {series: 'redis_up{job="sentinel", instance="sentinel1"}', values: '0x30'}
      - {series: 'up{job="redis", deployment="cache", instance="redis2"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 10m, alertname: RedisInstanceDown, exp_alerts: []}
  - name: 'RedisScrapeFailed: fires if the exporter is down or lacks permissions'
    interval: 1m
    input_series:
      - {series: 'up{job="redis", deployment="cache", instance="redis1"}', values: '1 0x30'}
      - {series: 'up{job="redis", deployment="cache", instance="redis2"}', values: '1x30'}
      - {series: 'up{job="redis", deployment="cache", instance="redis3"}', values: '1x30'}
      - {series: 'up{job="sentinel", instance="redis1"}', values: '1 0x30'}
      - series: 'redis_exporter_last_scrape_error{job="redis", deployment="cache", instance="redis3", err="NOPERM no permissions"}'
        values: '_ 1x30'
    alert_rule_test:
      - {eval_time: 5m, alertname: RedisScrapeFailed, exp_alerts: []}
      - eval_time: 6m
        alertname: RedisScrapeFailed
        exp_alerts:
          - exp_labels: {deployment: cache, err: "NOPERM no permissions", instance: redis3, job: redis, severity: warning}
            exp_annotations: {values: '<redis3><redis><NOPERM no permissions>'}
          - exp_labels: {deployment: cache, instance: redis1, job: redis, severity: warning}
            exp_annotations: {values: '<redis1><redis>'}
          - exp_labels: {instance: redis1, job: sentinel, severity: warning}
            exp_annotations: {values: '<redis1><sentinel>'}
  - name: 'RedisScrapeFailed: ignores an instance that the exporter reports as down'
    interval: 1m
    input_series:
      - {series: 'up{job="redis", deployment="cache", instance="redis1"}', values: '1x30'}
      - {series: 'redis_up{job="redis", deployment="cache", instance="redis1"}', values: '0x30'}
      - {series: 'up{job="node", instance="redis1"}', values: '0x30'}
      - series: 'redis_exporter_last_scrape_error{job="redis", deployment="cache", instance="redis1", err="dial redis: unknown network redis"}'
        values: '1x30'
      - {series: 'redis_exporter_last_scrape_error{job="redis", deployment="cache", instance="redis2", err=""}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: RedisScrapeFailed, exp_alerts: []}
  - name: 'RedisRestarting: fires for two restarts in 30 minutes, but not for one'
    interval: 1m
    input_series:
      - {series: 'redis_uptime_in_seconds{job="redis", deployment="cache", instance="redis1"}', values: '100+60x10 10+60x5 10+60x30'}
      - {series: 'redis_uptime_in_seconds{job="redis", deployment="cache", instance="redis2"}', values: '100+60x10 10+60x40'}
    alert_rule_test:
      - {eval_time: 15m, alertname: RedisRestarting, exp_alerts: []}
      - eval_time: 20m
        alertname: RedisRestarting
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis1, job: redis, severity: warning}
            exp_annotations: {values: '<cache><redis1><2>'}
      - {eval_time: 50m, alertname: RedisRestarting, exp_alerts: []}
  - name: 'RedisMemoryNearLimit: fires only above the threshold and with noeviction'
    interval: 1m
    input_series:
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="redis1"}', values: '50 91x60'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="redis1"}', values: '100x60'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="redis1", role="master", maxmemory_policy="noeviction"}'
        values: '1x60'
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="redis2"}', values: '90x60'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="redis2"}', values: '100x60'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="redis2", role="master", maxmemory_policy="noeviction"}'
        values: '1x60'
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="redis3"}', values: '5000x60'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="redis3"}', values: '0x60'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="redis3", role="master", maxmemory_policy="noeviction"}'
        values: '1x60'
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="redis4"}', values: '99x60'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="redis4"}', values: '100x60'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="redis4", role="master", maxmemory_policy="allkeys-lru"}'
        values: '1x60'
    alert_rule_test:
      - {eval_time: 10m, alertname: RedisMemoryNearLimit, exp_alerts: []}
      - eval_time: 11m
        alertname: RedisMemoryNearLimit
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis1, job: redis, severity: warning}
            exp_annotations: {values: '<cache><redis1><91%>'}
  - name: 'RedisMemoryNearLimit: ignores the exact threshold, maxmemory 0 and a missing metric'
    interval: 1m
    input_series:
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="redis1"}', values: '90x60'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="redis1"}', values: '100x60'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="redis1", role="master", maxmemory_policy="noeviction"}'
        values: '1x60'
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="redis2"}', values: '5000x60'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="redis2"}', values: '0x60'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="redis2", role="master", maxmemory_policy="noeviction"}'
        values: '1x60'
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="redis3"}', values: '_x60'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="redis3"}', values: '100x60'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="redis3", role="master", maxmemory_policy="noeviction"}'
        values: '1x60'
    alert_rule_test:
      - {eval_time: 30m, alertname: RedisMemoryNearLimit, exp_alerts: []}
  - name: 'RedisCacheFull: fires for an evicting cache above the threshold'
    interval: 1m
    input_series:
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="redis1"}', values: '50 91x60'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="redis1"}', values: '100x60'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="redis1", role="master", maxmemory_policy="allkeys-lru"}'
        values: '1x60'
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="redis2"}', values: '90x60'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="redis2"}', values: '100x60'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="redis2", role="master", maxmemory_policy="allkeys-lru"}'
        values: '1x60'
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="redis3"}', values: '99x60'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="redis3"}', values: '100x60'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="redis3", role="master", maxmemory_policy="noeviction"}'
        values: '1x60'
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="redis4"}', values: '99x60'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="redis4"}', values: '100x60'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="redis4", role="master", maxmemory_policy="volatile-ttl"}'
        values: '1x60'
    alert_rule_test:
      - {eval_time: 29m, alertname: RedisCacheFull, exp_alerts: []}
      - eval_time: 30m
        alertname: RedisCacheFull
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis4, job: redis, severity: info}
            exp_annotations: {values: '<cache><redis4><99%>'}
      - eval_time: 31m
        alertname: RedisCacheFull
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis1, job: redis, severity: info}
            exp_annotations: {values: '<cache><redis1><91%>'}
          - exp_labels: {deployment: cache, instance: redis4, job: redis, severity: info}
            exp_annotations: {values: '<cache><redis4><99%>'}
  - name: 'RedisCacheFull: ignores the exact threshold, maxmemory 0 and noeviction'
    interval: 1m
    input_series:
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="redis1"}', values: '90x60'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="redis1"}', values: '100x60'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="redis1", role="master", maxmemory_policy="allkeys-lru"}'
        values: '1x60'
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="redis2"}', values: '5000x60'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="redis2"}', values: '0x60'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="redis2", role="master", maxmemory_policy="allkeys-lru"}'
        values: '1x60'
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="redis3"}', values: '99x60'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="redis3"}', values: '100x60'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="redis3", role="master", maxmemory_policy="noeviction"}'
        values: '1x60'
    alert_rule_test:
      - {eval_time: 50m, alertname: RedisCacheFull, exp_alerts: []}
  - name: 'RedisEvictions: fires above 100 keys per second'
    interval: 1m
    input_series:
      - {series: 'redis_evicted_keys_total{job="redis", deployment="cache", instance="redis1"}', values: '0+6060x60'}
      - {series: 'redis_evicted_keys_total{job="redis", deployment="cache", instance="redis2"}', values: '0+6000x60'}
    alert_rule_test:
      - {eval_time: 19m, alertname: RedisEvictions, exp_alerts: []}
      - eval_time: 20m
        alertname: RedisEvictions
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis1, job: redis, severity: warning}
            exp_annotations: {values: '<cache><redis1><101>'}
  - name: 'RedisEvictions: ignores the exact threshold, no evictions and a counter reset'
    interval: 1m
    input_series:
      - {series: 'redis_evicted_keys_total{job="redis", deployment="cache", instance="redis1"}', values: '0+6000x60'}
      - {series: 'redis_evicted_keys_total{job="redis", deployment="cache", instance="redis2"}', values: '500000x60'}
      - {series: 'redis_evicted_keys_total{job="redis", deployment="cache", instance="redis3"}', values: '500000x20 0x40'}
    alert_rule_test:
      - {eval_time: 40m, alertname: RedisEvictions, exp_alerts: []}
  - name: 'RedisHitRateLow: fires at a hit rate of 75% across the deployment'
    interval: 1m
    input_series:
      - {series: 'redis_keyspace_hits_total{job="redis", deployment="cache", instance="redis1"}', values: '0+1200x90'}
      - {series: 'redis_keyspace_misses_total{job="redis", deployment="cache", instance="redis1"}', values: '0+600x90'}
      - {series: 'redis_keyspace_hits_total{job="redis", deployment="cache", instance="redis2"}', values: '0+900x90'}
      - {series: 'redis_keyspace_misses_total{job="redis", deployment="cache", instance="redis2"}', values: '0+100x90'}
      - {series: 'redis_keyspace_hits_total{job="redis", deployment="sessions", instance="s1"}', values: '0+900x90'}
      - {series: 'redis_keyspace_misses_total{job="redis", deployment="sessions", instance="s1"}', values: '0+100x90'}
    alert_rule_test:
      - {eval_time: 31m, alertname: RedisHitRateLow, exp_alerts: []}
      - eval_time: 32m
        alertname: RedisHitRateLow
        exp_alerts:
          - exp_labels: {deployment: cache, severity: warning}
            exp_annotations: {values: '<cache><75%>'}
  - name: 'RedisHitRateLow: ignores the exact threshold and low traffic'
    interval: 1m
    input_series:
      - {series: 'redis_keyspace_hits_total{job="redis", deployment="cache", instance="redis1"}', values: '0+2400x90'}
      - {series: 'redis_keyspace_misses_total{job="redis", deployment="cache", instance="redis1"}', values: '0+600x90'}
      - {series: 'redis_keyspace_hits_total{job="redis", deployment="sessions", instance="s1"}', values: '0+60x90'}
      - {series: 'redis_keyspace_misses_total{job="redis", deployment="sessions", instance="s1"}', values: '0+540x90'}
      - {series: 'redis_keyspace_hits_total{job="redis", deployment="idle", instance="x1"}', values: '0+0x90'}
      - {series: 'redis_keyspace_misses_total{job="redis", deployment="idle", instance="x1"}', values: '0+0x90'}
    alert_rule_test:
      - {eval_time: 60m, alertname: RedisHitRateLow, exp_alerts: []}
  - name: 'RedisRejectedConnections: fires if connections are rejected'
    interval: 1m
    input_series:
      - {series: 'redis_rejected_connections_total{job="redis", deployment="cache", instance="redis1"}', values: '7x10 9x20'}
      - {series: 'redis_rejected_connections_total{job="redis", deployment="cache", instance="redis2"}', values: '7x30'}
    alert_rule_test:
      - {eval_time: 10m, alertname: RedisRejectedConnections, exp_alerts: []}
      - eval_time: 11m
        alertname: RedisRejectedConnections
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis1, job: redis, severity: critical}
            exp_annotations: {values: '<cache><redis1><2>'}
      - {eval_time: 17m, alertname: RedisRejectedConnections, exp_alerts: []}
  - name: 'RedisRejectedConnections: ignores earlier rejections and a counter reset'
    interval: 1m
    input_series:
      - {series: 'redis_rejected_connections_total{job="redis", deployment="cache", instance="redis1"}', values: '7x30'}
      - {series: 'redis_rejected_connections_total{job="redis", deployment="cache", instance="redis2"}', values: '7x10 0x20'}
    alert_rule_test:
      - {eval_time: 12m, alertname: RedisRejectedConnections, exp_alerts: []}
  - name: 'RedisConnectionsNearLimit: uses the limit from the server or the inventory'
    interval: 1m
    input_series:
      - {series: 'redis_connected_clients{job="redis", deployment="cache", instance="redis1"}', values: '10 81x20'}
      - {series: 'cistern:redis_max_clients{deployment="cache", instance="redis1"}', values: '100x20'}
      - {series: 'redis_connected_clients{job="redis", deployment="cache", instance="redis2"}', values: '81x20'}
      - {series: 'cistern:redis_max_clients{deployment="cache", instance="redis2"}', values: '100x20'}
      - {series: 'redis_max_clients{job="redis", deployment="cache", instance="redis2"}', values: '200x20'}
      - {series: 'redis_connected_clients{job="redis", deployment="cache", instance="redis3"}', values: '80x20'}
      - {series: 'redis_max_clients{job="redis", deployment="cache", instance="redis3"}', values: '100x20'}
    alert_rule_test:
      - {eval_time: 5m, alertname: RedisConnectionsNearLimit, exp_alerts: []}
      - eval_time: 6m
        alertname: RedisConnectionsNearLimit
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis1, severity: warning}
            exp_annotations: {values: '<cache><redis1><81%>'}
  - name: 'RedisConnectionsNearLimit: ignores the exact threshold and an unknown limit'
    interval: 1m
    input_series:
      - {series: 'redis_connected_clients{job="redis", deployment="cache", instance="redis1"}', values: '80x20'}
      - {series: 'cistern:redis_max_clients{deployment="cache", instance="redis1"}', values: '100x20'}
      - {series: 'redis_connected_clients{job="redis", deployment="cache", instance="redis2"}', values: '9999x20'}
    alert_rule_test:
      - {eval_time: 15m, alertname: RedisConnectionsNearLimit, exp_alerts: []}
  - name: 'RedisLatencyHigh: fires at 2 ms but not at 0.5 ms'
    interval: 1m
    input_series:
      - series: 'redis_commands_duration_seconds_total{job="redis", deployment="cache", instance="redis1", cmd="get"}'
        values: '0+0.12x60'
      - {series: 'redis_commands_total{job="redis", deployment="cache", instance="redis1", cmd="get"}', values: '0+60x60'}
      - series: 'redis_commands_duration_seconds_total{job="redis", deployment="cache", instance="redis2", cmd="get"}'
        values: '0+0.03x60'
      - {series: 'redis_commands_total{job="redis", deployment="cache", instance="redis2", cmd="get"}', values: '0+60x60'}
    alert_rule_test:
      - {eval_time: 10m, alertname: RedisLatencyHigh, exp_alerts: []}
      - eval_time: 11m
        alertname: RedisLatencyHigh
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis1, severity: warning}
            exp_annotations: {values: '<cache><redis1><2ms>'}
  - name: 'RedisLatencyHigh: ignores latency up to the threshold and an idle server'
    interval: 1m
    input_series:
      - series: 'redis_commands_duration_seconds_total{job="redis", deployment="cache", instance="redis1", cmd="get"}'
        values: '0+0.0599x60'
      - {series: 'redis_commands_total{job="redis", deployment="cache", instance="redis1", cmd="get"}', values: '0+60x60'}
      - {series: 'redis_commands_duration_seconds_total{job="redis", deployment="cache", instance="redis3", cmd="get"}', values: '0+1x60'}
      - {series: 'redis_commands_total{job="redis", deployment="cache", instance="redis3", cmd="get"}', values: '0+1000x60'}
      - {series: 'redis_commands_duration_seconds_total{job="redis", deployment="cache", instance="redis2", cmd="get"}', values: '5x60'}
      - {series: 'redis_commands_total{job="redis", deployment="cache", instance="redis2", cmd="get"}', values: '9x60'}
    alert_rule_test:
      - {eval_time: 30m, alertname: RedisLatencyHigh, exp_alerts: []}
  - name: 'RedisSlowCommands: fires at seven per minute but not at six'
    interval: 1m
    input_series:
      - {series: 'redis_slowlog_last_id{job="redis", deployment="cache", instance="redis1"}', values: '0+7x60'}
      - {series: 'redis_slowlog_last_id{job="redis", deployment="cache", instance="redis2"}', values: '0+6x60'}
    alert_rule_test:
      - {eval_time: 12m, alertname: RedisSlowCommands, exp_alerts: []}
      - eval_time: 14m
        alertname: RedisSlowCommands
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis1, job: redis, severity: warning}
            exp_annotations: {values: '<cache><redis1><70>'}
  - name: 'RedisSlowCommands: ignores the exact threshold and a restart'
    interval: 1m
    input_series:
      - {series: 'redis_slowlog_last_id{job="redis", deployment="cache", instance="redis1"}', values: '0+6x60'}
      - {series: 'redis_slowlog_last_id{job="redis", deployment="cache", instance="redis2"}', values: '900x20 0x40'}
    alert_rule_test:
      - {eval_time: 25m, alertname: RedisSlowCommands, exp_alerts: []}
  - name: 'RedisSnapshotFailed: fires if the last snapshot failed'
    interval: 1m
    input_series:
      - {series: 'redis_rdb_last_bgsave_status{job="redis", deployment="cache", instance="redis1"}', values: '1 0x20'}
      - {series: 'redis_rdb_last_bgsave_status{job="redis", deployment="cache", instance="redis2"}', values: '1x20'}
    alert_rule_test:
      - {eval_time: 5m, alertname: RedisSnapshotFailed, exp_alerts: []}
      - eval_time: 6m
        alertname: RedisSnapshotFailed
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis1, job: redis, severity: critical}
            exp_annotations: {values: '<cache><redis1>'}
  - name: 'RedisSnapshotFailed: ignores a successful retry'
    interval: 1m
    input_series:
      - {series: 'redis_rdb_last_bgsave_status{job="redis", deployment="cache", instance="redis1"}', values: '1 0x4 1x20'}
    alert_rule_test:
      - {eval_time: 6m, alertname: RedisSnapshotFailed, exp_alerts: []}
      - {eval_time: 12m, alertname: RedisSnapshotFailed, exp_alerts: []}
  - name: 'RedisSnapshotStale: fires after a day with unsaved changes'
    interval: 1m
    input_series:
      - {series: 'redis_rdb_last_save_timestamp_seconds{job="redis", deployment="cache", instance="redis1"}', values: '-86400x60'}
      - {series: 'redis_rdb_changes_since_last_save{job="redis", deployment="cache", instance="redis1"}', values: '5x60'}
      - {series: 'cistern:redis_snapshots{deployment="cache", instance="redis1"}', values: '1x60'}
      - {series: 'redis_rdb_last_save_timestamp_seconds{job="redis", deployment="cache", instance="redis2"}', values: '-82800x60'}
      - {series: 'redis_rdb_changes_since_last_save{job="redis", deployment="cache", instance="redis2"}', values: '5x60'}
      - {series: 'cistern:redis_snapshots{deployment="cache", instance="redis2"}', values: '1x60'}
      - {series: 'redis_rdb_last_save_timestamp_seconds{job="redis", deployment="cache", instance="redis3"}', values: '-86400x60'}
      - {series: 'redis_rdb_changes_since_last_save{job="redis", deployment="cache", instance="redis3"}', values: '0x60'}
      - {series: 'cistern:redis_snapshots{deployment="cache", instance="redis3"}', values: '1x60'}
      - {series: 'redis_rdb_last_save_timestamp_seconds{job="redis", deployment="cache", instance="redis4"}', values: '-86400x60'}
      - {series: 'redis_rdb_changes_since_last_save{job="redis", deployment="cache", instance="redis4"}', values: '5x60'}
      - {series: 'cistern:redis_snapshots{deployment="cache", instance="redis4"}', values: '0x60'}
    alert_rule_test:
      - {eval_time: 15m, alertname: RedisSnapshotStale, exp_alerts: []}
      - eval_time: 16m
        alertname: RedisSnapshotStale
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis1, job: redis, severity: warning}
            exp_annotations: {values: '<cache><redis1><1d 0h 16m 0s>'}
  - name: 'RedisSnapshotStale: ignores no changes, disabled snapshots and exactly one day'
    interval: 1m
    input_series:
      - {series: 'redis_rdb_last_save_timestamp_seconds{job="redis", deployment="cache", instance="redis1"}', values: '-90000x60'}
      - {series: 'redis_rdb_changes_since_last_save{job="redis", deployment="cache", instance="redis1"}', values: '0x60'}
      - {series: 'cistern:redis_snapshots{deployment="cache", instance="redis1"}', values: '1x60'}
      - {series: 'redis_rdb_last_save_timestamp_seconds{job="redis", deployment="cache", instance="redis2"}', values: '-90000x60'}
      - {series: 'redis_rdb_changes_since_last_save{job="redis", deployment="cache", instance="redis2"}', values: '5x60'}
      - {series: 'cistern:redis_snapshots{deployment="cache", instance="redis2"}', values: '0x60'}
      - {series: 'redis_rdb_last_save_timestamp_seconds{job="redis", deployment="cache", instance="redis3"}', values: '-84600x60'}
      - {series: 'redis_rdb_changes_since_last_save{job="redis", deployment="cache", instance="redis3"}', values: '5x60'}
      - {series: 'cistern:redis_snapshots{deployment="cache", instance="redis3"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 30m, alertname: RedisSnapshotStale, exp_alerts: []}
  - name: 'RedisAofFailing: fires for a failed write but not for a failed rewrite'
    interval: 1m
    input_series:
      - {series: 'redis_aof_enabled{job="redis", deployment="cache", instance="redis1"}', values: '1x20'}
      - {series: 'redis_aof_last_write_status{job="redis", deployment="cache", instance="redis1"}', values: '1 0x20'}
      - {series: 'redis_aof_last_bgrewrite_status{job="redis", deployment="cache", instance="redis1"}', values: '1x20'}
      - {series: 'redis_aof_enabled{job="redis", deployment="cache", instance="redis2"}', values: '1x20'}
      - {series: 'redis_aof_last_write_status{job="redis", deployment="cache", instance="redis2"}', values: '1x20'}
      - {series: 'redis_aof_last_bgrewrite_status{job="redis", deployment="cache", instance="redis2"}', values: '1 0x20'}
      - {series: 'redis_aof_enabled{job="redis", deployment="cache", instance="redis3"}', values: '1x20'}
      - {series: 'redis_aof_last_write_status{job="redis", deployment="cache", instance="redis3"}', values: '1x20'}
      - {series: 'redis_aof_last_bgrewrite_status{job="redis", deployment="cache", instance="redis3"}', values: '1x20'}
    alert_rule_test:
      - {eval_time: 5m, alertname: RedisAofFailing, exp_alerts: []}
      - eval_time: 6m
        alertname: RedisAofFailing
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis1, job: redis, severity: critical}
            exp_annotations: {values: '<cache><redis1>'}
      - {eval_time: 5m, alertname: RedisPersistenceDegraded, exp_alerts: []}
      - eval_time: 6m
        alertname: RedisPersistenceDegraded
        exp_alerts:
          - exp_labels: {deployment: cache, instance: redis2, job: redis, severity: warning}
            exp_annotations: {values: '<cache><redis2>'}
  - name: 'RedisAofFailing: ignores a healthy or disabled AOF'
    interval: 1m
    input_series:
      - {series: 'redis_aof_enabled{job="redis", deployment="cache", instance="redis1"}', values: '1x20'}
      - {series: 'redis_aof_last_write_status{job="redis", deployment="cache", instance="redis1"}', values: '1x20'}
      - {series: 'redis_aof_last_bgrewrite_status{job="redis", deployment="cache", instance="redis1"}', values: '1x20'}
      - {series: 'redis_aof_enabled{job="redis", deployment="cache", instance="redis2"}', values: '0x20'}
      - {series: 'redis_aof_last_write_status{job="redis", deployment="cache", instance="redis2"}', values: '0x20'}
      - {series: 'redis_aof_last_bgrewrite_status{job="redis", deployment="cache", instance="redis2"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 15m, alertname: RedisAofFailing, exp_alerts: []}
  - name: 'RedisOutOfMemory: fires only for a full primary that cannot evict'
    interval: 1m
    input_series:
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="full"}', values: '50 99x9'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="full"}', values: '100x9'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="full", role="master", maxmemory_policy="noeviction"}'
        values: '1x9'
      - {series: 'redis_db_keys_expiring{job="redis", deployment="cache", instance="full", db="db0"}', values: '5x9'}
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="persistent"}', values: '50 99x9'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="persistent"}', values: '100x9'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="persistent", role="master", maxmemory_policy="volatile-lru"}'
        values: '1x9'
      - {series: 'redis_db_keys_expiring{job="redis", deployment="cache", instance="persistent", db="db0"}', values: '0x9'}
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="expiring"}', values: '99x9'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="expiring"}', values: '100x9'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="expiring", role="master", maxmemory_policy="volatile-lru"}'
        values: '1x9'
      - {series: 'redis_db_keys_expiring{job="redis", deployment="cache", instance="expiring", db="db0"}', values: '1x9'}
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="lru"}', values: '100x9'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="lru"}', values: '100x9'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="lru", role="master", maxmemory_policy="allkeys-lru"}'
        values: '1x9'
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="replica"}', values: '100x9'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="replica"}', values: '100x9'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="replica", role="slave", maxmemory_policy="noeviction"}'
        values: '1x9'
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="below"}', values: '98x9'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="below"}', values: '100x9'}
      - series: 'redis_instance_info{job="redis", deployment="cache", instance="below", role="master", maxmemory_policy="noeviction"}'
        values: '1x9'
    alert_rule_test:
      - {eval_time: 1m, alertname: RedisOutOfMemory, exp_alerts: []}
      - eval_time: 2m
        alertname: RedisOutOfMemory
        exp_alerts:
          - exp_labels: {deployment: cache, instance: full, job: redis, severity: critical}
            exp_annotations: {values: '<cache><full>'}
          - exp_labels: {deployment: cache, instance: persistent, job: redis, severity: critical}
            exp_annotations: {values: '<cache><persistent>'}
  - name: 'RedisPersistenceDegraded: failed saves on replicas are not critical'
    interval: 1m
    input_series:
      - {series: 'redis_rdb_last_bgsave_status{job="redis", deployment="cache", instance="rdb"}', values: '0x9'}
      - {series: 'redis_aof_enabled{job="redis", deployment="cache", instance="aof"}', values: '1x9'}
      - {series: 'redis_aof_last_write_status{job="redis", deployment="cache", instance="aof"}', values: '0x9'}
      - {series: 'redis_rdb_last_bgsave_status{job="redis", deployment="cache", instance="healthy"}', values: '1x9'}
      - {series: 'redis_aof_enabled{job="redis", deployment="cache", instance="healthy"}', values: '0x9'}
      - {series: 'redis_aof_last_write_status{job="redis", deployment="cache", instance="healthy"}', values: '0x9'}
      - {series: 'redis_aof_last_bgrewrite_status{job="redis", deployment="cache", instance="healthy"}', values: '0x9'}
      - {series: 'redis_instance_info{job="redis", deployment="cache", instance="rdb", role="slave"}', values: '1x9'}
      - {series: 'redis_instance_info{job="redis", deployment="cache", instance="aof", role="slave"}', values: '1x9'}
      - {series: 'redis_instance_info{job="redis", deployment="cache", instance="healthy", role="slave"}', values: '1x9'}
    alert_rule_test:
      - {eval_time: 6m, alertname: RedisSnapshotFailed, exp_alerts: []}
      - {eval_time: 6m, alertname: RedisAofFailing, exp_alerts: []}
      - eval_time: 6m
        alertname: RedisPersistenceDegraded
        exp_alerts:
          - exp_labels: {deployment: cache, instance: rdb, job: redis, severity: warning}
            exp_annotations: {values: '<cache><rdb>'}
          - exp_labels: {deployment: cache, instance: aof, job: redis, severity: warning}
            exp_annotations: {values: '<cache><aof>'}
  - name: 'recording rules: the commands of the key scan do not count as hits'
    interval: 1m
    input_series:
      - {series: 'redis_keyspace_hits_total{job="redis", deployment="cache", instance="a"}', values: '0+660x20'}
      - {series: 'redis_keyspace_misses_total{job="redis", deployment="cache", instance="a"}', values: '0+180x20'}
      - {series: 'redis_commands_total{job="redis", deployment="cache", instance="a", cmd="pttl"}', values: '0+300x20'}
      - {series: 'redis_commands_total{job="redis", deployment="cache", instance="a", cmd="type"}', values: '0+300x20'}
      - {series: 'redis_commands_total{job="redis", deployment="cache", instance="a", cmd="get"}', values: '0+240x20'}
    promql_expr_test:
      - eval_time: 10m
        expr: 'instance:redis_hit_rate:ratio5m'
        exp_samples:
          - {labels: 'instance:redis_hit_rate:ratio5m{job="redis", deployment="cache", instance="a"}', value: 0.25}
      - eval_time: 10m
        expr: 'deployment:redis_lookups:rate5m'
        exp_samples:
          - {labels: 'deployment:redis_lookups:rate5m{deployment="cache"}', value: 4}
  - name: 'recording rules: rates, ratios and latencies by instance and deployment'
    interval: 1m
    input_series:
      - {series: 'redis_keyspace_hits_total{job="redis", deployment="cache", instance="a"}', values: '0+60x20'}
      - {series: 'redis_keyspace_misses_total{job="redis", deployment="cache", instance="a"}', values: '0+180x20'}
      - {series: 'redis_keyspace_hits_total{job="redis", deployment="cache", instance="b"}', values: '0+180x20'}
      - {series: 'redis_keyspace_misses_total{job="redis", deployment="cache", instance="b"}', values: '0+60x20'}
      - {series: 'redis_keyspace_hits_total{job="redis", deployment="cache", instance="c"}', values: '7x20'}
      - {series: 'redis_keyspace_misses_total{job="redis", deployment="cache", instance="c"}', values: '7x20'}
      - {series: 'redis_keyspace_hits_total{job="redis", deployment="idle", instance="d"}', values: '7x20'}
      - {series: 'redis_keyspace_misses_total{job="redis", deployment="idle", instance="d"}', values: '7x20'}
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="a"}', values: '25x20'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="a"}', values: '100x20'}
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="b"}', values: '50x20'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="b"}', values: '100x20'}
      - {series: 'redis_memory_used_bytes{job="redis", deployment="cache", instance="c"}', values: '50x20'}
      - {series: 'redis_memory_max_bytes{job="redis", deployment="cache", instance="c"}', values: '0x20'}
      - {series: 'redis_evicted_keys_total{job="redis", deployment="cache", instance="a"}', values: '0+60x20'}
      - {series: 'redis_evicted_keys_total{job="redis", deployment="cache", instance="b"}', values: '0+120x20'}
      - {series: 'redis_commands_processed_total{job="redis", deployment="cache", instance="a"}', values: '0+60x20'}
      - {series: 'redis_commands_processed_total{job="redis", deployment="cache", instance="b"}', values: '0+120x20'}
      - {series: 'redis_commands_duration_seconds_total{job="redis", deployment="cache", instance="a", cmd="get"}', values: '0+15x20'}
      - {series: 'redis_commands_total{job="redis", deployment="cache", instance="a", cmd="get"}', values: '0+60x20'}
      - {series: 'redis_commands_duration_seconds_total{job="redis", deployment="cache", instance="a", cmd="set"}', values: '0+45x20'}
      - {series: 'redis_commands_total{job="redis", deployment="cache", instance="a", cmd="set"}', values: '0+60x20'}
      - {series: 'redis_commands_duration_seconds_total{job="redis", deployment="cache", instance="b", cmd="get"}', values: '0+30x20'}
      - {series: 'redis_commands_total{job="redis", deployment="cache", instance="b", cmd="get"}', values: '0+120x20'}
      - {series: 'redis_commands_duration_seconds_total{job="redis", deployment="cache", instance="c", cmd="get"}', values: '7x20'}
      - {series: 'redis_commands_total{job="redis", deployment="cache", instance="c", cmd="get"}', values: '7x20'}
      - {series: 'redis_commands_duration_seconds_total{job="redis", deployment="idle", instance="d", cmd="get"}', values: '7x20'}
      - {series: 'redis_commands_total{job="redis", deployment="idle", instance="d", cmd="get"}', values: '7x20'}
      - {series: 'redis_connected_clients{job="redis", deployment="cache", instance="a"}', values: '3x20'}
      - {series: 'redis_connected_clients{job="redis", deployment="cache", instance="b"}', values: '4x20'}
    promql_expr_test:
      - eval_time: 10m
        expr: 'instance:redis_hit_rate:ratio5m'
        exp_samples:
          - {labels: 'instance:redis_hit_rate:ratio5m{job="redis", deployment="cache", instance="a"}', value: 0.25}
          - {labels: 'instance:redis_hit_rate:ratio5m{job="redis", deployment="cache", instance="b"}', value: 0.75}
      - eval_time: 10m
        expr: 'deployment:redis_hit_rate:ratio5m'
        exp_samples:
          - {labels: 'deployment:redis_hit_rate:ratio5m{deployment="cache"}', value: 0.5}
      - eval_time: 10m
        expr: 'instance:redis_memory_usage:ratio'
        exp_samples:
          - {labels: 'instance:redis_memory_usage:ratio{job="redis", deployment="cache", instance="a"}', value: 0.25}
          - {labels: 'instance:redis_memory_usage:ratio{job="redis", deployment="cache", instance="b"}', value: 0.5}
      - eval_time: 10m
        expr: 'deployment:redis_memory_usage:ratio'
        exp_samples:
          - {labels: 'deployment:redis_memory_usage:ratio{deployment="cache"}', value: 0.5}
      - eval_time: 10m
        expr: 'deployment:redis_evictions:rate5m'
        exp_samples:
          - {labels: 'deployment:redis_evictions:rate5m{deployment="cache"}', value: 3}
      - eval_time: 10m
        expr: 'deployment:redis_commands:rate5m'
        exp_samples:
          - {labels: 'deployment:redis_commands:rate5m{deployment="cache"}', value: 3}
      - eval_time: 10m
        expr: 'instance:redis_latency:seconds5m'
        exp_samples:
          - {labels: 'instance:redis_latency:seconds5m{deployment="cache", instance="a"}', value: 0.5}
          - {labels: 'instance:redis_latency:seconds5m{deployment="cache", instance="b"}', value: 0.25}
      - eval_time: 10m
        expr: 'deployment:redis_latency:seconds5m'
        exp_samples:
          - {labels: 'deployment:redis_latency:seconds5m{deployment="cache"}', value: 0.375}
      - eval_time: 10m
        expr: 'deployment:redis_connections:sum'
        exp_samples:
          - {labels: 'deployment:redis_connections:sum{deployment="cache"}', value: 7}
