# Does each alert of cluster.yml fire when it should, and not when it should not? `make alerts`.
rule_files:
  - rules/thresholds.yml
  - ../../roles/monitoring/files/rules/deployment.yml
  - ../../roles/monitoring/files/rules/cluster.yml
group_eval_order: [thresholds, deployment, cluster]
evaluation_interval: 1m
tests:
  - name: 'RedisClusterDown: no node serves'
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
      - {eval_time: 5m, alertname: RedisClusterNodeCutOff, exp_alerts: []}
  - name: 'RedisClusterNodeCutOff: one refuses, and another serves'
    interval: 1m
    input_series:
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed1"}', values: '1x30'}
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed2"}', values: '1x3 0x30'}
      - {series: 'redis_cluster_state{job="redis", deployment="down", instance="down1"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 4m, alertname: RedisClusterNodeCutOff, exp_alerts: []}
      - eval_time: 5m
        alertname: RedisClusterNodeCutOff
        exp_alerts:
          - exp_labels: {job: redis, deployment: feed, instance: feed2, severity: critical}
            exp_annotations: {values: '<feed><feed2>'}
  - name: 'RedisClusterDown: a node serves, or it is no cluster'
    interval: 1m
    input_series:
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed1"}', values: '0x30'}
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed2"}', values: '1x30'}
      - {series: 'redis_cluster_enabled{job="redis", deployment="cache", instance="redis1"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 10m, alertname: RedisClusterDown, exp_alerts: []}
  - name: 'RedisSlotsUnserved: a primary is gone without a successor; one node does not know it, another is cut off'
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
  - name: 'RedisSlotsUnserved: nobody serves, as all slots have to be there'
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
  - name: 'RedisSlotsUnserved: all are served, and a node that is cut off does not see it'
    interval: 1m
    input_series:
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed1"}', values: '1x60'}
      - {series: 'redis_cluster_state{job="redis", deployment="feed", instance="feed2"}', values: '0x60'}
      - {series: 'redis_cluster_slots_ok{job="redis", deployment="feed", instance="feed1"}', values: '16384x30'}
      - {series: 'redis_cluster_slots_ok{job="redis", deployment="feed", instance="feed2"}', values: '5461x30'}
    alert_rule_test:
      - {eval_time: 10m, alertname: RedisSlotsUnserved, exp_alerts: []}
  - name: 'RedisShardReplicasMissing: a primary has fewer than the others'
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
  - name: 'RedisShardReplicasMissing: each has its own, none is wanted, or it is no cluster'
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
  - name: 'RedisClusterStranger: a node more than declared, which not all of them know'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_nodes{deployment="feed"}', values: '6x60'}
      - {series: 'redis_cluster_known_nodes{job="redis", deployment="feed", instance="feed1"}', values: '6x3 7x60'}
      - {series: 'redis_cluster_known_nodes{job="redis", deployment="feed", instance="feed2"}', values: '6x60'}
    alert_rule_test:
      - {eval_time: 8m, alertname: RedisClusterStranger, exp_alerts: []}
      - eval_time: 9m
        alertname: RedisClusterStranger
        exp_alerts:
          - exp_labels: {deployment: feed, severity: critical}
            exp_annotations: {values: '<feed><1>'}
  - name: 'RedisClusterStranger: those of the inventory, or one less'
    interval: 1m
    input_series:
      - {series: 'cistern:redis_nodes{deployment="feed"}', values: '6x60'}
      - {series: 'redis_cluster_known_nodes{job="redis", deployment="feed", instance="feed1"}', values: '6x3 5x60'}
    alert_rule_test:
      - {eval_time: 20m, alertname: RedisClusterStranger, exp_alerts: []}
  # what is right for a deployment with one primary is not for one with several
  - name: 'a cluster where all is well: three primaries, each with its replica'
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
      - {eval_time: 20m, alertname: RedisTwoPrimaries, exp_alerts: []}
      - {eval_time: 20m, alertname: RedisFailover, exp_alerts: []}
      - {eval_time: 20m, alertname: RedisReplicasMissing, exp_alerts: []}
      - {eval_time: 20m, alertname: RedisWritesRefused, exp_alerts: []}
      - {eval_time: 20m, alertname: RedisSentinelQuorumLost, exp_alerts: []}
