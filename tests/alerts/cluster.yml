# promtool tests for the rules in cluster.yml. Run them with `make alerts`.
rule_files:
  - rules/thresholds.yml
  - ../../roles/monitoring/files/rules/deployment.yml
  - ../../roles/monitoring/files/rules/cluster.yml
group_eval_order: [thresholds, deployment, cluster]
evaluation_interval: 1m
tests:
  - name: 'RedisClusterDown: fires if all nodes report a failed state'
    interval: 1m
    input_series:
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed1"}', values: '1x3 0x30'}
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed2"}', values: '1x3 0x30'}
    alert_rule_test:
      - {eval_time: 4m, alertname: RedisClusterDown, exp_alerts: []}
      - eval_time: 5m
        alertname: RedisClusterDown
        exp_alerts:
          - exp_labels: {deployment: feed, severity: critical}
            exp_annotations: {values: '<feed>'}
      - {eval_time: 5m, alertname: RedisClusterNodeIsolated, exp_alerts: []}
  - name: 'RedisClusterNodeIsolated: fires if one node fails while another is ok'
    interval: 1m
    input_series:
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed1"}', values: '1x30'}
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed2"}', values: '1x3 0x30'}
      - {series: 'redis_cluster_state{job="redis", deployment="down", instance="down1"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 4m, alertname: RedisClusterNodeIsolated, exp_alerts: []}
      - eval_time: 5m
        alertname: RedisClusterNodeIsolated
        exp_alerts:
          - exp_labels: {job: redis, deployment: feed, instance: feed2, severity: critical}
            exp_annotations: {values: '<feed><feed2>'}
  - name: 'RedisClusterDown: ignores a cluster with a working node, and other deployment modes'
    interval: 1m
    input_series:
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed1"}', values: '0x30'}
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed2"}', values: '1x30'}
      - {series: 'redis_cluster_enabled{job="redis", deployment="cache", instance="redis1"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 10m, alertname: RedisClusterDown, exp_alerts: []}
  - name: 'RedisSlotsUnserved: fires for a lost primary although the nodes disagree'
    interval: 1m
    input_series:
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed1"}', values: '1x60'}
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed2"}', values: '1x60'}
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed3"}', values: '0x60'}
      - {series: 'redis_cluster_slots_ok{job="redis", deployment="feed", instance="feed1"}', values: '16384x3 10922x30'}
      - {series: 'redis_cluster_slots_ok{job="redis", deployment="feed", instance="feed2"}', values: '16384x60'}
      - {series: 'redis_cluster_slots_ok{job="redis", deployment="feed", instance="feed3"}', values: '5461x60'}
    alert_rule_test:
      - {eval_time: 4m, alertname: RedisSlotsUnserved, exp_alerts: []}
      - eval_time: 5m
        alertname: RedisSlotsUnserved
        exp_alerts:
          - exp_labels: {deployment: feed, severity: critical}
            exp_annotations: {values: '<feed><5462>'}
  - name: 'RedisSlotsUnserved: fires if the cluster is down because it requires full coverage'
    interval: 1m
    input_series:
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed1"}', values: '0x60'}
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed2"}', values: '0x60'}
      - {series: 'redis_cluster_slots_ok{job="redis", deployment="feed", instance="feed1"}', values: '10922x60'}
      - {series: 'redis_cluster_slots_ok{job="redis", deployment="feed", instance="feed2"}', values: '5461x60'}
    alert_rule_test:
      - eval_time: 1m
        alertname: RedisSlotsUnserved
        exp_alerts:
          - exp_labels: {deployment: feed, severity: critical}
            exp_annotations: {values: '<feed><5462>'}
  - name: 'RedisSlotsUnserved: ignores the view of an isolated node'
    interval: 1m
    input_series:
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed1"}', values: '1x60'}
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed2"}', values: '0x60'}
      - {series: 'redis_cluster_slots_ok{job="redis", deployment="feed", instance="feed1"}', values: '16384x30'}
      - {series: 'redis_cluster_slots_ok{job="redis", deployment="feed", instance="feed2"}', values: '5461x30'}
    alert_rule_test:
      - {eval_time: 10m, alertname: RedisSlotsUnserved, exp_alerts: []}
  - name: 'RedisShardReplicasMissing: fires for a primary with too few replicas'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_shard_replicas{deployment="feed"}', values: '1x60'}
      - {series: 'redis_instance_info{job="redis", deployment="feed", instance="feed1", role="master"}', values: '1x60'}
      - {series: 'redis_instance_info{job="redis", deployment="feed", instance="feed2", role="master"}', values: '1x60'}
      - {series: 'redis_instance_info{job="redis", deployment="feed", instance="feed3", role="slave"}', values: '1x60'}
      - {series: 'redis_connected_slaves{job="redis", deployment="feed", instance="feed1"}', values: '1x60'}
      - {series: 'redis_connected_slaves{job="redis", deployment="feed", instance="feed2"}', values: '1x3 0x60'}
      - {series: 'redis_connected_slaves{job="redis", deployment="feed", instance="feed3"}', values: '0x60'}
    alert_rule_test:
      - {eval_time: 8m, alertname: RedisShardReplicasMissing, exp_alerts: []}
      - eval_time: 9m
        alertname: RedisShardReplicasMissing
        exp_alerts:
          - exp_labels: {job: redis, deployment: feed, instance: feed2, severity: warning}
            exp_annotations: {values: '<feed><feed2><1>'}
  - name: 'RedisShardReplicasMissing: ignores complete shards, clusters without replicas and other deployment modes'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_shard_replicas{deployment="feed"}', values: '1x60'}
      - {series: 'redis_instance_info{job="redis", deployment="feed", instance="feed1", role="master"}', values: '1x60'}
      - {series: 'redis_connected_slaves{job="redis", deployment="feed", instance="feed1"}', values: '1x60'}
      - {series: 'cistern:redis_shard_replicas{deployment="lone"}', values: '0x60'}
      - {series: 'redis_instance_info{job="redis", deployment="lone", instance="lone1", role="master"}', values: '1x60'}
      - {series: 'redis_connected_slaves{job="redis", deployment="lone", instance="lone1"}', values: '0x60'}
      - {series: 'redis_instance_info{job="redis", deployment="cache", instance="redis1", role="master"}', values: '1x60'}
      - {series: 'redis_connected_slaves{job="redis", deployment="cache", instance="redis1"}', values: '0x60'}
    alert_rule_test:
      - {eval_time: 20m, alertname: RedisShardReplicasMissing, exp_alerts: []}
  - name: 'RedisClusterUnknownNode: fires if any node knows an undeclared node'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_nodes{deployment="feed"}', values: '6x60'}
      - {series: 'redis_cluster_known_nodes{job="redis", deployment="feed", instance="feed1"}', values: '6x3 7x60'}
      - {series: 'redis_cluster_known_nodes{job="redis", deployment="feed", instance="feed2"}', values: '6x60'}
    alert_rule_test:
      - {eval_time: 8m, alertname: RedisClusterUnknownNode, exp_alerts: []}
      - eval_time: 9m
        alertname: RedisClusterUnknownNode
        exp_alerts:
          - exp_labels: {deployment: feed, severity: critical}
            exp_annotations: {values: '<feed><1>'}
  - name: 'RedisClusterUnknownNode: ignores the declared number of nodes or fewer'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_nodes{deployment="feed"}', values: '6x60'}
      - {series: 'redis_cluster_known_nodes{job="redis", deployment="feed", instance="feed1"}', values: '6x3 5x60'}
    alert_rule_test:
      - {eval_time: 20m, alertname: RedisClusterUnknownNode, exp_alerts: []}
  # The rules for a single primary must not apply to a cluster.
  - name: 'no alert fires for a healthy cluster with three shards'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_replicas{deployment="feed"}', values: '0x60'}
      - {series: 'cistern:redis_min_replicas{deployment="feed"}', values: '0x60'}
      - {series: 'cistern:redis_max_lag_seconds{deployment="feed"}', values: '10x60'}
      - {series: 'cistern:redis_shard_replicas{deployment="feed"}', values: '1x60'}
      - {series: 'redis_instance_info{job="redis", deployment="feed", instance="feed1", role="master"}', values: '1x60'}
      - {series: 'redis_instance_info{job="redis", deployment="feed", instance="feed2", role="master"}', values: '1x60'}
      - {series: 'redis_instance_info{job="redis", deployment="feed", instance="feed3", role="master"}', values: '1x60'}
      - {series: 'redis_instance_info{job="redis", deployment="feed", instance="feed4", role="slave"}', values: '1x60'}
      - {series: 'redis_connected_slaves{job="redis", deployment="feed", instance="feed1"}', values: '1x60'}
      - {series: 'redis_connected_slaves{job="redis", deployment="feed", instance="feed2"}', values: '1x60'}
      - {series: 'redis_connected_slaves{job="redis", deployment="feed", instance="feed3"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 20m, alertname: RedisNoPrimary, exp_alerts: []}
      - {eval_time: 20m, alertname: RedisMultiplePrimaries, exp_alerts: []}
      - {eval_time: 20m, alertname: RedisFailover, exp_alerts: []}
      - {eval_time: 20m, alertname: RedisReplicasMissing, exp_alerts: []}
      - {eval_time: 20m, alertname: RedisWritesRefused, exp_alerts: []}
      - {eval_time: 20m, alertname: RedisSentinelQuorumLost, exp_alerts: []}
  - name: 'RedisClusterPrimariesConcentrated: fires for two of four primaries'
    interval: 1m
    input_series:
      - {series: 'redis_cluster_size{job="redis", deployment="feed", instance="feed1"}', values: '4x40'}
      - {series: 'cistern:redis_cluster_machine{deployment="feed", instance="feed1", machine="a"}', values: '1x40'}
      - {series: 'redis_instance_info{job="redis", deployment="feed", instance="feed1", role="master"}', values: '1x40'}
      - {series: 'cistern:redis_cluster_machine{deployment="feed", instance="feed2", machine="a"}', values: '1x40'}
      - {series: 'redis_instance_info{job="redis", deployment="feed", instance="feed2", role="master"}', values: '1x40'}
      - {series: 'cistern:redis_cluster_machine{deployment="feed", instance="feed3", machine="b"}', values: '1x40'}
      - {series: 'redis_instance_info{job="redis", deployment="feed", instance="feed3", role="master"}', values: '1x40'}
      - {series: 'cistern:redis_cluster_machine{deployment="feed", instance="feed4", machine="c"}', values: '1x40'}
      - {series: 'redis_instance_info{job="redis", deployment="feed", instance="feed4", role="master"}', values: '1x40'}
    alert_rule_test:
      - {eval_time: 14m, alertname: RedisClusterPrimariesConcentrated, exp_alerts: []}
      - eval_time: 15m
        alertname: RedisClusterPrimariesConcentrated
        exp_alerts:
          - exp_labels: {deployment: feed, machine: a, severity: warning}
            exp_annotations: {values: '<feed><a><2>'}
  - name: 'RedisClusterPrimariesConcentrated: ignores replicas, and counts a primary that is down towards the total'
    interval: 1m
    input_series:
      - {series: 'redis_cluster_size{job="redis", deployment="feed", instance="feed1"}', values: '3x40'}
      - {series: 'cistern:redis_cluster_machine{deployment="feed", instance="feed1", machine="a"}', values: '1x40'}
      - {series: 'redis_instance_info{job="redis", deployment="feed", instance="feed1", role="master"}', values: '1x40'}
      - {series: 'cistern:redis_cluster_machine{deployment="feed", instance="feed2", machine="a"}', values: '1x40'}
      - {series: 'redis_instance_info{job="redis", deployment="feed", instance="feed2", role="slave"}', values: '1x40'}
      - {series: 'cistern:redis_cluster_machine{deployment="feed", instance="feed3", machine="b"}', values: '1x40'}
      - {series: 'redis_instance_info{job="redis", deployment="feed", instance="feed3", role="master"}', values: '1x40'}
      - {series: 'cistern:redis_cluster_machine{deployment="feed", instance="feed4", machine="c"}', values: '1x40'}
    alert_rule_test:
      - {eval_time: 30m, alertname: RedisClusterPrimariesConcentrated, exp_alerts: []}
