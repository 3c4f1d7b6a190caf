# Deployments of Redis: who is primary, who follows, and the Sentinels. What the inventory wants is in cistern:redis_*.
groups:
  - name: deployment
    rules:
      # -- recorded
      - record: instance:redis_primary:bool
        expr: >-
          group by (deployment, instance) (redis_instance_info{job="redis", role="master"})
          or 0 * group by (deployment, instance) (redis_instance_info{job="redis", role="slave"})
      - record: deployment:redis_primaries:count
        expr: sum by (deployment) (instance:redis_primary:bool)
      - record: deployment:redis_replicas:count
        expr: >-
          max by (deployment)
          (redis_connected_slaves{job="redis"} * on (deployment, instance) instance:redis_primary:bool)
      # those that min-replicas-to-write counts
      - record: deployment:redis_good_replicas:count
        expr: >-
          count by (deployment) (
            redis_connected_slave_lag_seconds{job="redis", slave_state="online"}
            <= on (deployment) group_left () cistern:redis_max_lag_seconds)
          or 0 * deployment:redis_primaries:count
      # in bytes: a replica that has not answered for repl-timeout seconds is none any more
      - record: replica:redis_lag:bytes
        expr: >-
          redis_master_repl_offset{job="redis"}
          - on (deployment, instance) group_right ()
          redis_connected_slave_offset_bytes{job="redis", slave_state="online"}
      - record: deployment:redis_sentinels:min
        expr: >-
          min by (deployment) (
            label_replace(redis_sentinel_master_ok_sentinels{job="sentinel"}, "deployment", "$1", "master_name", "(.*)"))
      - record: deployment:redis_sentinels:max
        expr: >-
          max by (deployment) (
            label_replace(redis_sentinel_master_ok_sentinels{job="sentinel"}, "deployment", "$1", "master_name", "(.*)"))
      - record: deployment:redis_sentinel_quorum:max
        expr: >-
          max by (deployment) (
            label_replace(redis_sentinel_master_ckquorum_status{job="sentinel"}, "deployment", "$1", "master_name", "(.*)"))
      - record: deployment:redis_sentinel_opinions:count
        expr: >-
          count by (deployment) (group by (deployment, master_address) (
            label_replace(redis_sentinel_master_status{job="sentinel"}, "deployment", "$1", "master_name", "(.*)")))

      # -- the primary
      - alert: RedisNoPrimary
        # The second part covers standalone instances, each of which is its own primary.
        expr: >-
          ((cistern:redis_replicas > 0 or cistern:redis_nodes) unless on (deployment) deployment:redis_primaries:count > 0)
          or ((redis_up{job="redis"} == 0 and on (deployment) (cistern:redis_replicas == 0 unless cistern:redis_nodes))
              unless on (instance) redis_exporter_last_scrape_error{job="redis", err=~"NOPERM.*"} == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.deployment }} has no primary."
          description: No reachable instance has the primary role, or a standalone instance is down. Writes fail.
          runbook_url: docs/alerts/RedisNoPrimary.md
      - alert: RedisTwoPrimaries
        expr: deployment:redis_primaries:count > 1 and on (deployment) cistern:redis_replicas > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.deployment }} has {{ $value }} primaries."
          description: >-
            They are{{ range query (printf "instance:redis_primary:bool{deployment=\"%s\"} == 1" $labels.deployment) }}
            {{ .Labels.instance }}{{ end }}. What the wrong one takes is lost when it becomes a replica.
          runbook_url: docs/alerts/RedisTwoPrimaries.md
      - alert: RedisFailover
        expr: >-
          count by (deployment) (max_over_time(instance:redis_primary:bool[15m]) == 1) > 1
          and on (deployment) cistern:redis_replicas > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.deployment }} has another primary than 15 minutes ago."
          description: >-
            Now it is{{ range query (printf "instance:redis_primary:bool{deployment=\"%s\"} == 1" $labels.deployment) }}
            {{ .Labels.instance }}{{ end }}. If nobody has asked for it, the former one was gone for a while.
          runbook_url: docs/alerts/RedisFailover.md

      # -- replicas
      - alert: RedisReplicationLinkDown
        expr: redis_master_link_up{job="redis"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The replica {{ $labels.instance }} ({{ $labels.deployment }}) has no link to its primary.
          description: It follows {{ $labels.master_host }}:{{ $labels.master_port }}, and its data grows old.
          runbook_url: docs/alerts/RedisReplicationLinkDown.md
      - alert: RedisReplicaLag
        expr: replica:redis_lag:bytes > on () group_left () cistern:threshold:replica_lag_bytes
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The replica {{ $labels.slave_ip }}:{{ $labels.slave_port }} of {{ $labels.deployment }} is {{ $value | humanize1024 }}B behind.
          description: Its primary {{ $labels.instance }} writes faster than it follows. A failover to it would lose these writes.
          runbook_url: docs/alerts/RedisReplicaLag.md
      - alert: RedisReplicasMissing
        expr: cistern:redis_replicas - on (deployment) deployment:redis_replicas:count > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.deployment }} lacks {{ $value }} replicas."
          description: The inventory has more than the primary knows. Fewer can take over.
          runbook_url: docs/alerts/RedisReplicasMissing.md
      - alert: RedisWritesRefused
        expr: >-
          deployment:redis_good_replicas:count < on (deployment) cistern:redis_min_replicas
          and on (deployment) deployment:redis_primaries:count > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.deployment }} refuses writes: its primary has {{ $value }} good replicas."
          description: This is fewer than min-replicas-to-write. Clients get NOREPLICAS.
          runbook_url: docs/alerts/RedisWritesRefused.md

      # -- Sentinels. An exporter before 1.44, as that of Ubuntu 22.04, does not ask for the quorum: there it is a majority.
      - alert: RedisSentinelDown
        expr: >-
          redis_up{job="sentinel"} == 0
          unless on (instance) redis_exporter_last_scrape_error{job="sentinel", err=~"NOPERM.*"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The Sentinel on {{ $labels.instance }} does not answer.
          description: The others still decide, as long as they are a majority.
          runbook_url: docs/alerts/RedisSentinelDown.md
      - alert: RedisSentinelQuorumLost
        expr: >-
          deployment:redis_sentinel_quorum:max == 0
          or (deployment:redis_sentinels:max < on (deployment) floor(cistern:redis_sentinels / 2) + 1
          unless on (deployment) deployment:redis_sentinel_quorum:max)
          or (cistern:redis_sentinels
          unless on (deployment) (deployment:redis_sentinel_quorum:max or deployment:redis_sentinels:max))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No Sentinel of {{ $labels.deployment }} reaches a quorum.
          description: If its primary fails now, nobody takes over.
          runbook_url: docs/alerts/RedisSentinelQuorumLost.md
      - alert: RedisSentinelsMissing
        expr: cistern:redis_sentinels - on (deployment) deployment:redis_sentinels:min > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A Sentinel of {{ $labels.deployment }} lacks {{ $value }} others.
          description: The inventory has more Sentinels than it reaches. One more that is lost may cost the quorum.
          runbook_url: docs/alerts/RedisSentinelsMissing.md
      - alert: RedisSentinelsDisagree
        expr: deployment:redis_sentinel_opinions:count > 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The Sentinels of {{ $labels.deployment }} name {{ $value }} primaries.
          description: Clients are sent to different servers, depending on the Sentinel that they ask.
          runbook_url: docs/alerts/RedisSentinelsDisagree.md
      - alert: RedisSentinelPrimaryDown
        expr: >-
          max by (deployment) (
            label_replace(redis_sentinel_master_status{job="sentinel"}, "deployment", "$1", "master_name", "(.*)")) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: All Sentinels of {{ $labels.deployment }} consider the primary down.
          description: No failover has succeeded. Clients that use Sentinel cannot find a primary.
          runbook_url: docs/alerts/RedisSentinelPrimaryDown.md
      - alert: RedisSentinelTilt
        expr: redis_sentinel_tilt{job="sentinel"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The Sentinel on {{ $labels.instance }} is in TILT mode.
          description: Its clock jumped or its machine stood still. It watches and takes part in no failover.
          runbook_url: docs/alerts/RedisSentinelTilt.md
