# promtool tests for the rules in cache.yml. Run them with `make alerts`.
rule_files:
  - rules/thresholds.yml
  - ../../roles/monitoring/files/rules/cache.yml
group_eval_order: [thresholds, cache]
evaluation_interval: 1m
tests:
  - name: 'CacheKeysWithoutTtl: fires above 1% of the keys'
    interval: 1m
    input_series:
      - {series: 'cistern:cache_family_ttl_seconds{deployment="cache", family="user_profile"}', values: '1800x100'}
      - {series: 'cistern_cache_family_keys{job="node", instance="redis2", deployment="cache", family="user_profile"}', values: '1000x100'}
      - series: 'cistern_cache_family_keys_without_ttl{job="node", instance="redis2", deployment="cache", family="user_profile"}'
        values: '0 11x100'
      - {series: 'cistern:cache_family_ttl_seconds{deployment="cache", family="message"}', values: '300x100'}
      - {series: 'cistern_cache_family_keys{job="node", instance="redis2", deployment="cache", family="message"}', values: '1000x100'}
      - series: 'cistern_cache_family_keys_without_ttl{job="node", instance="redis2", deployment="cache", family="message"}'
        values: '10x100'
    alert_rule_test:
      - {eval_time: 30m, alertname: CacheKeysWithoutTtl, exp_alerts: []}
      - eval_time: 31m
        alertname: CacheKeysWithoutTtl
        exp_alerts:
          - exp_labels: {deployment: cache, family: user_profile, severity: warning}
            exp_annotations: {values: '<cache><user_profile><1.1%><1800>'}
  - name: 'CacheKeysWithoutTtl: ignores exactly 1%, an empty family and a family without a policy TTL'
    interval: 1m
    input_series:
      - {series: 'cistern:cache_family_ttl_seconds{deployment="cache", family="message"}', values: '300x100'}
      - {series: 'cistern_cache_family_keys{job="node", instance="redis2", deployment="cache", family="message"}', values: '1000x100'}
      - series: 'cistern_cache_family_keys_without_ttl{job="node", instance="redis2", deployment="cache", family="message"}'
        values: '10x100'
      - {series: 'cistern:cache_family_ttl_seconds{deployment="cache", family="online_users"}', values: '1800x100'}
      - {series: 'cistern_cache_family_keys{job="node", instance="redis2", deployment="cache", family="online_users"}', values: '0x100'}
      - series: 'cistern_cache_family_keys_without_ttl{job="node", instance="redis2", deployment="cache", family="online_users"}'
        values: '0x100'
      - {series: 'cistern_cache_family_keys{job="node", instance="redis2", deployment="cache", family="session"}', values: '1000x100'}
      - series: 'cistern_cache_family_keys_without_ttl{job="node", instance="redis2", deployment="cache", family="session"}'
        values: '1000x100'
      - {series: 'cistern:cache_family_ttl_seconds{deployment="cache", family="user_profile"}', values: '1800x100'}
      - {series: 'cistern_cache_family_keys{job="node", instance="redis2", deployment="cache", family="user_profile"}', values: '1000x100'}
    alert_rule_test:
      - {eval_time: 60m, alertname: CacheKeysWithoutTtl, exp_alerts: []}
  - name: 'CacheKeysTtlTooLong: fires above 1% of the keys'
    interval: 1m
    input_series:
      - {series: 'cistern:cache_family_ttl_seconds{deployment="cache", family="user_profile"}', values: '1800x100'}
      - {series: 'cistern_cache_family_keys{job="node", instance="redis2", deployment="cache", family="user_profile"}', values: '1000x100'}
      - series: 'cistern_cache_family_keys_over_ttl{job="node", instance="redis2", deployment="cache", family="user_profile"}'
        values: '0 11x100'
      - {series: 'cistern:cache_family_ttl_seconds{deployment="cache", family="message"}', values: '300x100'}
      - {series: 'cistern_cache_family_keys{job="node", instance="redis2", deployment="cache", family="message"}', values: '1000x100'}
      - series: 'cistern_cache_family_keys_over_ttl{job="node", instance="redis2", deployment="cache", family="message"}'
        values: '10x100'
    alert_rule_test:
      - {eval_time: 30m, alertname: CacheKeysTtlTooLong, exp_alerts: []}
      - eval_time: 31m
        alertname: CacheKeysTtlTooLong
        exp_alerts:
          - exp_labels: {deployment: cache, family: user_profile, severity: warning}
            exp_annotations: {values: '<cache><user_profile><1.1%><1800>'}
  - name: 'CacheKeysTtlTooLong: ignores exactly 1%, an empty family and a family without a policy TTL'
    interval: 1m
    input_series:
      - {series: 'cistern:cache_family_ttl_seconds{deployment="cache", family="message"}', values: '300x100'}
      - {series: 'cistern_cache_family_keys{job="node", instance="redis2", deployment="cache", family="message"}', values: '1000x100'}
      - series: 'cistern_cache_family_keys_over_ttl{job="node", instance="redis2", deployment="cache", family="message"}'
        values: '10x100'
      - {series: 'cistern:cache_family_ttl_seconds{deployment="cache", family="online_users"}', values: '1800x100'}
      - {series: 'cistern_cache_family_keys{job="node", instance="redis2", deployment="cache", family="online_users"}', values: '0x100'}
      - series: 'cistern_cache_family_keys_over_ttl{job="node", instance="redis2", deployment="cache", family="online_users"}'
        values: '0x100'
      - {series: 'cistern_cache_family_keys{job="node", instance="redis2", deployment="cache", family="session"}', values: '1000x100'}
      - series: 'cistern_cache_family_keys_over_ttl{job="node", instance="redis2", deployment="cache", family="session"}'
        values: '1000x100'
      - {series: 'cistern:cache_family_ttl_seconds{deployment="cache", family="user_profile"}', values: '1800x100'}
      - {series: 'cistern_cache_family_keys{job="node", instance="redis2", deployment="cache", family="user_profile"}', values: '1000x100'}
    alert_rule_test:
      - {eval_time: 60m, alertname: CacheKeysTtlTooLong, exp_alerts: []}
  - name: 'CacheUnknownKeys: fires above 1% of the keys'
    interval: 1m
    input_series:
      - {series: 'cistern_cache_unknown_keys{job="node", instance="redis2", deployment="cache"}', values: '0 11x100'}
      - {series: 'cistern_cache_scan_keys{job="node", instance="redis2", deployment="cache"}', values: '1000x100'}
      - {series: 'cistern_cache_unknown_keys{job="node", instance="redis2", deployment="other"}', values: '10x100'}
      - {series: 'cistern_cache_scan_keys{job="node", instance="redis2", deployment="other"}', values: '1000x100'}
    alert_rule_test:
      - {eval_time: 30m, alertname: CacheUnknownKeys, exp_alerts: []}
      - eval_time: 31m
        alertname: CacheUnknownKeys
        exp_alerts:
          - exp_labels: {deployment: cache, severity: warning}
            exp_annotations: {values: '<cache><1.1%>'}
  - name: 'CacheUnknownKeys: ignores exactly 1% and an empty cache'
    interval: 1m
    input_series:
      - {series: 'cistern_cache_unknown_keys{job="node", instance="redis2", deployment="cache"}', values: '10x100'}
      - {series: 'cistern_cache_scan_keys{job="node", instance="redis2", deployment="cache"}', values: '1000x100'}
      - {series: 'cistern_cache_unknown_keys{job="node", instance="redis2", deployment="other"}', values: '0x100'}
      - {series: 'cistern_cache_scan_keys{job="node", instance="redis2", deployment="other"}', values: '0x100'}
    alert_rule_test:
      - {eval_time: 60m, alertname: CacheUnknownKeys, exp_alerts: []}
  - name: 'CacheUnknownKeys: fires if no key matches a family'
    interval: 1m
    input_series:
      - {series: 'cistern_cache_unknown_keys{job="node", instance="redis2", deployment="jobs"}', values: '1000x100'}
      - {series: 'cistern_cache_scan_keys{job="node", instance="redis2", deployment="jobs"}', values: '1000x100'}
    alert_rule_test:
      - eval_time: 31m
        alertname: CacheUnknownKeys
        exp_alerts:
          - exp_labels: {deployment: jobs, severity: warning}
            exp_annotations: {values: '<jobs><100%>'}
  - name: 'CacheScanStale: fires three hours after the last scan'
    interval: 1m
    input_series:
      - {series: 'cistern:cache_family_ttl_seconds{deployment="cache", family="message"}', values: '300x100'}
      - {series: 'cistern_cache_scan_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '-10800x60'}
      - {series: 'cistern:cache_family_ttl_seconds{deployment="other", family="message"}', values: '300x100'}
      - {series: 'cistern_cache_scan_timestamp_seconds{job="node", instance="redis2", deployment="other"}', values: '-10800x60'}
      - {series: 'cistern_cache_scan_timestamp_seconds{job="node", instance="redis3", deployment="other"}', values: '-3600x60'}
    alert_rule_test:
      - {eval_time: 15m, alertname: CacheScanStale, exp_alerts: []}
      - eval_time: 16m
        alertname: CacheScanStale
        exp_alerts:
          - exp_labels: {deployment: cache, severity: warning}
            exp_annotations: {values: '<cache>'}
  - name: 'CacheScanStale: fires if no scan has run'
    interval: 1m
    input_series:
      - {series: 'cistern:cache_family_ttl_seconds{deployment="cache", family="message"}', values: '300x100'}
    alert_rule_test:
      - {eval_time: 14m, alertname: CacheScanStale, exp_alerts: []}
      - eval_time: 15m
        alertname: CacheScanStale
        exp_alerts:
          - exp_labels: {deployment: cache, severity: warning}
            exp_annotations: {values: '<cache>'}
  - name: 'CacheScanStale: ignores exactly three hours and a deployment that is not a cache'
    interval: 1m
    input_series:
      - {series: 'cistern:cache_family_ttl_seconds{deployment="cache", family="message"}', values: '300x100'}
      - {series: 'cistern_cache_scan_timestamp_seconds{job="node", instance="redis2", deployment="cache"}', values: '-9900x60'}
      - {series: 'up{job="redis", deployment="sessions", instance="s1"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 15m, alertname: CacheScanStale, exp_alerts: []}
  - name: 'CacheKeysWithoutTtl: ignores a family whose policy TTL is 0'
    interval: 1m
    input_series:
      - {series: 'cistern:cache_family_ttl_seconds{deployment="cache", family="online_users"}', values: '0x100'}
      - {series: 'cistern_cache_family_keys{job="node", instance="redis2", deployment="cache", family="online_users"}', values: '10x100'}
      - series: 'cistern_cache_family_keys_without_ttl{job="node", instance="redis2", deployment="cache", family="online_users"}'
        values: '10x100'
    alert_rule_test:
      - {eval_time: 60m, alertname: CacheKeysWithoutTtl, exp_alerts: []}
  - name: 'CacheKeysTtlTooLong: ignores a family whose policy TTL is 0'
    interval: 1m
    input_series:
      - {series: 'cistern:cache_family_ttl_seconds{deployment="cache", family="online_users"}', values: '0x100'}
      - {series: 'cistern_cache_family_keys{job="node", instance="redis2", deployment="cache", family="online_users"}', values: '10x100'}
      - series: 'cistern_cache_family_keys_over_ttl{job="node", instance="redis2", deployment="cache", family="online_users"}'
        values: '10x100'
    alert_rule_test:
      - {eval_time: 60m, alertname: CacheKeysTtlTooLong, exp_alerts: []}
  - name: 'recording rules: ratios handle duplicate reports and empty families'
    interval: 1m
    input_series:
      - {series: 'cistern_cache_family_keys{job="node", instance="redis2", deployment="cache", family="message"}', values: '100x20'}
      - {series: 'cistern_cache_family_keys{job="node", instance="redis3", deployment="cache", family="message"}', values: '50x20'}
      - {series: 'cistern_cache_family_bytes{job="node", instance="redis2", deployment="cache", family="message"}', values: '300x20'}
      - {series: 'cistern_cache_family_bytes{job="node", instance="redis3", deployment="cache", family="message"}', values: '20x20'}
      - {series: 'cistern_cache_family_bytes{job="node", instance="redis2", deployment="cache", family="user_profile"}', values: '100x20'}
      - series: 'cistern_cache_family_keys_without_ttl{job="node", instance="redis2", deployment="cache", family="message"}'
        values: '25x20'
      - series: 'cistern_cache_family_keys_without_ttl{job="node", instance="redis3", deployment="cache", family="message"}'
        values: '5x20'
      - {series: 'cistern_cache_family_keys_over_ttl{job="node", instance="redis2", deployment="cache", family="message"}', values: '50x20'}
      - {series: 'cistern_cache_family_keys_over_ttl{job="node", instance="redis3", deployment="cache", family="message"}', values: '5x20'}
      - {series: 'cistern_cache_family_keys{job="node", instance="redis2", deployment="cache", family="user_profile"}', values: '0x20'}
      - series: 'cistern_cache_family_keys_without_ttl{job="node", instance="redis2", deployment="cache", family="user_profile"}'
        values: '0x20'
      - series: 'cistern_cache_family_keys_over_ttl{job="node", instance="redis2", deployment="cache", family="user_profile"}'
        values: '0x20'
      - {series: 'cistern_cache_family_bytes{job="node", instance="redis2", deployment="empty", family="message"}', values: '0x20'}
      - {series: 'cistern_cache_unknown_keys{job="node", instance="redis2", deployment="cache"}', values: '10x20'}
      - {series: 'cistern_cache_scan_keys{job="node", instance="redis2", deployment="cache"}', values: '80x100'}
      - {series: 'cistern_cache_unknown_keys{job="node", instance="redis3", deployment="cache"}', values: '5x20'}
      - {series: 'cistern_cache_scan_keys{job="node", instance="redis3", deployment="cache"}', values: '40x100'}
      - {series: 'cistern_cache_unknown_keys{job="node", instance="redis2", deployment="empty"}', values: '0x20'}
      - {series: 'cistern_cache_scan_keys{job="node", instance="redis2", deployment="empty"}', values: '0x100'}
    promql_expr_test:
      - eval_time: 10m
        expr: 'family:cache_bytes:ratio'
        exp_samples:
          - {labels: 'family:cache_bytes:ratio{deployment="cache", family="message"}', value: 0.75}
          - {labels: 'family:cache_bytes:ratio{deployment="cache", family="user_profile"}', value: 0.25}
      - eval_time: 10m
        expr: 'family:cache_keys:max{family="message"}'
        exp_samples:
          - {labels: 'family:cache_keys:max{deployment="cache", family="message"}', value: 100}
      - eval_time: 10m
        expr: 'family:cache_keys_without_ttl:ratio'
        exp_samples:
          - {labels: 'family:cache_keys_without_ttl:ratio{deployment="cache", family="message"}', value: 0.25}
      - eval_time: 10m
        expr: 'family:cache_keys_over_ttl:ratio'
        exp_samples:
          - {labels: 'family:cache_keys_over_ttl:ratio{deployment="cache", family="message"}', value: 0.5}
      - eval_time: 10m
        expr: 'deployment:cache_keys_unknown:ratio'
        exp_samples:
          - {labels: 'deployment:cache_keys_unknown:ratio{deployment="cache"}', value: 0.125}
  - name: 'CacheKeysWithoutTtl, CacheKeysTtlTooLong, CacheUnknownKeys: sum the shards of a cluster, counting each once'
    interval: 1m
    input_series:
      - {series: 'cistern:cache_family_ttl_seconds{deployment="feed", family="message"}', values: '300x100'}
      - series: 'cistern_cache_family_keys{job="node", instance="m1", deployment="feed", shard="feed1", family="message"}'
        values: '1000x100'
      - series: 'cistern_cache_family_keys_without_ttl{job="node", instance="m1", deployment="feed", shard="feed1", family="message"}'
        values: '30x100'
      - series: 'cistern_cache_family_keys_over_ttl{job="node", instance="m1", deployment="feed", shard="feed1", family="message"}'
        values: '30x100'
      - series: 'cistern_cache_scan_keys{job="node", instance="m1", deployment="feed", shard="feed1"}'
        values: '1000x100'
      - series: 'cistern_cache_unknown_keys{job="node", instance="m1", deployment="feed", shard="feed1"}'
        values: '30x100'
      - series: 'cistern_cache_family_keys{job="node", instance="m2", deployment="feed", shard="feed1", family="message"}'
        values: '1000x100'
      - series: 'cistern_cache_family_keys_without_ttl{job="node", instance="m2", deployment="feed", shard="feed1", family="message"}'
        values: '30x100'
      - series: 'cistern_cache_family_keys_over_ttl{job="node", instance="m2", deployment="feed", shard="feed1", family="message"}'
        values: '30x100'
      - series: 'cistern_cache_scan_keys{job="node", instance="m2", deployment="feed", shard="feed1"}'
        values: '1000x100'
      - series: 'cistern_cache_unknown_keys{job="node", instance="m2", deployment="feed", shard="feed1"}'
        values: '30x100'
      - series: 'cistern_cache_family_keys{job="node", instance="m2", deployment="feed", shard="feed2", family="message"}'
        values: '2000x100'
      - series: 'cistern_cache_family_keys_without_ttl{job="node", instance="m2", deployment="feed", shard="feed2", family="message"}'
        values: '0x100'
      - series: 'cistern_cache_family_keys_over_ttl{job="node", instance="m2", deployment="feed", shard="feed2", family="message"}'
        values: '0x100'
      - series: 'cistern_cache_scan_keys{job="node", instance="m2", deployment="feed", shard="feed2"}'
        values: '2000x100'
      - series: 'cistern_cache_unknown_keys{job="node", instance="m2", deployment="feed", shard="feed2"}'
        values: '0x100'
    alert_rule_test:
      - {eval_time: 60m, alertname: CacheKeysWithoutTtl, exp_alerts: []}
      - {eval_time: 60m, alertname: CacheKeysTtlTooLong, exp_alerts: []}
      - {eval_time: 60m, alertname: CacheUnknownKeys, exp_alerts: []}
    promql_expr_test:
      - {expr: 'family:cache_keys:max', eval_time: 60m, exp_samples: [{labels: 'family:cache_keys:max{deployment="feed", family="message"}', value: 3000}]}
  - name: 'CacheScanStale: fires if one shard is overdue'
    interval: 1m
    input_series:
      - {series: 'cistern:cache_family_ttl_seconds{deployment="feed", family="message"}', values: '300x100'}
      - series: 'cistern_cache_scan_timestamp_seconds{job="node", instance="m1", deployment="feed", shard="feed1"}'
        values: '0+60x100'
      - series: 'cistern_cache_scan_timestamp_seconds{job="node", instance="m2", deployment="feed", shard="feed2"}'
        values: '-10800x100'
    alert_rule_test:
      - eval_time: 16m
        alertname: CacheScanStale
        exp_alerts:
          - exp_labels: {deployment: feed, severity: warning}
            exp_annotations: {values: '<feed>'}
