# Instances of Redis, each by itself. Thresholds are series, cistern:threshold:<name>, from `monitoring_thresholds`.
groups:
  - name: redis
    rules:
      # -- recorded: by instance, then by deployment
      # the server counts PTTL and TYPE as lookups that hit, and the walk of the key families asks both of every key
      - record: instance:redis_hits:rate5m
        expr: >-
          clamp_min(
            rate(redis_keyspace_hits_total{job="redis"}[5m])
            - (sum without (cmd) (rate(redis_commands_total{job="redis", cmd=~"pttl|type"}[5m]))
               or 0 * rate(redis_keyspace_hits_total{job="redis"}[5m])), 0)
      - record: instance:redis_lookups:rate5m
        expr: instance:redis_hits:rate5m + rate(redis_keyspace_misses_total{job="redis"}[5m])
      - record: deployment:redis_lookups:rate5m
        expr: sum by (deployment) (instance:redis_lookups:rate5m)
      - record: instance:redis_hit_rate:ratio5m
        expr: instance:redis_hits:rate5m / (instance:redis_lookups:rate5m > 0)
      - record: deployment:redis_hit_rate:ratio5m
        expr: >-
          sum by (deployment) (instance:redis_hits:rate5m)
          / (deployment:redis_lookups:rate5m > 0)
      # maxmemory is 0 where there is no limit, and then there is no share
      - record: instance:redis_memory_share:ratio
        expr: redis_memory_used_bytes{job="redis"} / (redis_memory_max_bytes{job="redis"} > 0)
      - record: deployment:redis_memory_share:ratio
        expr: max by (deployment) (instance:redis_memory_share:ratio)
      - record: instance:redis_evictions:rate5m
        expr: rate(redis_evicted_keys_total{job="redis"}[5m])
      - record: deployment:redis_evictions:rate5m
        expr: sum by (deployment) (instance:redis_evictions:rate5m)
      - record: instance:redis_commands:rate5m
        expr: rate(redis_commands_processed_total{job="redis"}[5m])
      - record: deployment:redis_commands:rate5m
        expr: sum by (deployment) (instance:redis_commands:rate5m)
      # the mean time of a command in the server, without the network and the queue
      - record: instance:redis_latency:seconds5m
        expr: >-
          sum by (deployment, instance) (rate(redis_commands_duration_seconds_total{job="redis"}[5m]))
          / (sum by (deployment, instance) (rate(redis_commands_total{job="redis"}[5m])) > 0)
      - record: deployment:redis_latency:seconds5m
        expr: >-
          sum by (deployment) (rate(redis_commands_duration_seconds_total{job="redis"}[5m]))
          / (sum by (deployment) (rate(redis_commands_total{job="redis"}[5m])) > 0)
      # what the server says where the exporter is new enough, else what the inventory says
      - record: instance:redis_max_clients:max
        expr: >-
          max by (deployment, instance) (redis_max_clients{job="redis"})
          or max by (deployment, instance) (cistern:redis_max_clients)
      - record: instance:redis_connections_share:ratio
        expr: >-
          max by (deployment, instance) (redis_connected_clients{job="redis"}) / instance:redis_max_clients:max
      - record: deployment:redis_connections:sum
        expr: sum by (deployment) (redis_connected_clients{job="redis"})

      # -- is it there?
      - alert: RedisInstanceDown
        expr: >-
          redis_up{job="redis"} == 0
          unless on (instance) redis_exporter_last_scrape_error{job="redis", err=~"NOPERM.*"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Redis on {{ $labels.instance }} ({{ $labels.deployment }}) is down.
          description: The exporter cannot connect or log in. If no primary is left, RedisNoPrimary or RedisSlotsUnserved also fires.
          runbook_url: docs/alerts/RedisInstanceDown.md
      - alert: RedisExporterBlind
        expr: >-
          up{job=~"redis|sentinel"} == 0
          or on (job, instance) redis_exporter_last_scrape_error{job=~"redis|sentinel", err=~"NOPERM.*"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Nothing is known of {{ $labels.instance }} (job {{ $labels.job }}).
          description: >-
            {{ with $labels.err }}The exporter may not look: {{ . }}.{{ else }}Prometheus does not reach the exporter.{{ end }}
            Other alerts on this instance are silent.
          runbook_url: docs/alerts/RedisExporterBlind.md
      - alert: RedisRestarting
        expr: resets(redis_uptime_in_seconds{job="redis"}[30m]) > 1
        labels: {severity: warning}
        annotations:
          summary: Redis on {{ $labels.instance }} ({{ $labels.deployment }}) was restarted {{ $value }} times in 30 minutes.
          description: One restart is a run or a reboot; several are a crash that systemd answers with a start.
          runbook_url: docs/alerts/RedisRestarting.md

      # -- memory
      - alert: RedisOutOfMemory
        expr: >-
          instance:redis_memory_share:ratio >= 0.99
          and on (deployment, instance) (
            redis_instance_info{job="redis", role="master", maxmemory_policy="noeviction"}
            or (redis_instance_info{job="redis", role="master", maxmemory_policy=~"volatile-.*"}
                unless on (deployment, instance) redis_db_keys_expiring{job="redis"} > 0))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Redis on {{ $labels.instance }} ({{ $labels.deployment }}) is out of memory.
          description: The primary has reached maxmemory and cannot evict keys. Writes fail with OOM.
          runbook_url: docs/alerts/RedisOutOfMemory.md
      - alert: RedisMemoryNearLimit
        expr: >-
          instance:redis_memory_share:ratio > on () group_left () cistern:threshold:memory_share
          and on (deployment, instance) redis_instance_info{job="redis", maxmemory_policy="noeviction"}
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Redis on {{ $labels.instance }} ({{ $labels.deployment }}) uses {{ $value | humanizePercentage }} of maxmemory.
          description: Its policy is noeviction. At 100% it refuses every write with OOM.
          runbook_url: docs/alerts/RedisMemoryNearLimit.md
      - alert: RedisCacheFull
        expr: >-
          instance:redis_memory_share:ratio > on () group_left () cistern:threshold:memory_share
          unless on (deployment, instance) redis_instance_info{job="redis", maxmemory_policy="noeviction"}
        for: 30m
        labels: {severity: info}
        annotations:
          summary: The cache on {{ $labels.instance }} ({{ $labels.deployment }}) is {{ $value | humanizePercentage }} full.
          description: From 100% on each new key drops an old one. Whether this hurts is told by RedisEvictions and RedisHitRateLow.
          runbook_url: docs/alerts/RedisCacheFull.md
      - alert: RedisEvictions
        expr: instance:redis_evictions:rate5m > on () group_left () cistern:threshold:evictions
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Redis on {{ $labels.instance }} ({{ $labels.deployment }}) drops {{ $value | humanize }} keys a second.
          description: It is at maxmemory, and keys go before their time.
          runbook_url: docs/alerts/RedisEvictions.md
      - alert: RedisHitRateLow
        expr: >-
          deployment:redis_hit_rate:ratio5m < on () group_left () cistern:threshold:hit_rate
          and deployment:redis_lookups:rate5m > on () group_left () cistern:threshold:hit_rate_lookups
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Only {{ $value | humanizePercentage }} of the lookups in {{ $labels.deployment }} find their key.
          description: Each of the others goes to the database behind the cache.
          runbook_url: docs/alerts/RedisHitRateLow.md

      # -- clients
      - alert: RedisRejectedConnections
        expr: increase(redis_rejected_connections_total{job="redis"}[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: Redis on {{ $labels.instance }} ({{ $labels.deployment }}) has turned clients away.
          description: About {{ $value | humanize }} connections in 5 minutes were refused, since maxclients was reached.
          runbook_url: docs/alerts/RedisRejectedConnections.md
      - alert: RedisConnectionsNearLimit
        expr: instance:redis_connections_share:ratio > on () group_left () cistern:threshold:connections_share
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Redis on {{ $labels.instance }} ({{ $labels.deployment }}) has {{ $value | humanizePercentage }} of its connections taken.
          description: At 100% of maxclients new clients are turned away.
          runbook_url: docs/alerts/RedisConnectionsNearLimit.md
      - alert: RedisLatencyHigh
        expr: instance:redis_latency:seconds5m > on () group_left () cistern:threshold:latency_seconds
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A command takes {{ $value | humanizeDuration }} on {{ $labels.instance }} ({{ $labels.deployment }}).
          description: This is the mean in the server alone. Redis runs one command at a time, so that all clients wait.
          runbook_url: docs/alerts/RedisLatencyHigh.md
      - alert: RedisSlowCommands
        expr: delta(redis_slowlog_last_id{job="redis"}[10m]) > on () group_left () cistern:threshold:slow_commands
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Redis on {{ $labels.instance }} ({{ $labels.deployment }}) has {{ $value | humanize }} slow commands in 10 minutes.
          description: Each took longer than slowlog-log-slower-than, and held up every client meanwhile.
          runbook_url: docs/alerts/RedisSlowCommands.md

      # -- what is on disk
      - alert: RedisSnapshotFailed
        expr: >-
          redis_rdb_last_bgsave_status{job="redis"} == 0
          unless on (deployment, instance) redis_instance_info{job="redis", role="slave"}
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The last snapshot of {{ $labels.instance }} ({{ $labels.deployment }}) failed.
          description: With stop-writes-on-bgsave-error, which is the default, Redis refuses writes until one succeeds.
          runbook_url: docs/alerts/RedisSnapshotFailed.md
      - alert: RedisSnapshotOld
        expr: >-
          time() - redis_rdb_last_save_timestamp_seconds{job="redis"}
          > on () group_left () cistern:threshold:snapshot_age_seconds
          and redis_rdb_changes_since_last_save{job="redis"} > 0
          and on (deployment, instance) cistern:redis_snapshots == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The last snapshot of {{ $labels.instance }} ({{ $labels.deployment }}) is {{ $value | humanizeDuration }} old.
          description: Keys have changed since, and its save points should have made one.
          runbook_url: docs/alerts/RedisSnapshotOld.md
      - alert: RedisAofFailing
        expr: >-
          redis_aof_enabled{job="redis"} == 1 and redis_aof_last_write_status{job="redis"} == 0
          unless on (deployment, instance) redis_instance_info{job="redis", role="slave"}
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The append-only file of {{ $labels.instance }} ({{ $labels.deployment }}) cannot be written.
          description: The primary rejects writes (MISCONF) until it can write the file again.
          runbook_url: docs/alerts/RedisAofFailing.md
      - alert: RedisPersistenceDegraded
        expr: >-
          (redis_aof_enabled{job="redis"} == 1 and redis_aof_last_bgrewrite_status{job="redis"} == 0)
          or ((redis_rdb_last_bgsave_status{job="redis"} == 0
               or (redis_aof_enabled{job="redis"} == 1 and redis_aof_last_write_status{job="redis"} == 0))
              and on (deployment, instance) redis_instance_info{job="redis", role="slave"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Persistence is failing on {{ $labels.instance }} ({{ $labels.deployment }}).
          description: An AOF rewrite failed, or a replica cannot save its data. This does not block writes to the primary.
          runbook_url: docs/alerts/RedisPersistenceDegraded.md
      # one for a machine: its instances and its Sentinel run one program
      - alert: RedisHoles
        expr: count by (instance) (cistern_redis_hole{job="node"} == 1)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The Redis of the machine of {{ $labels.instance }} has known holes: {{ $value }}."
          description: An upgrade closes them, once the servers have restarted for it.
          runbook_url: docs/alerts/RedisHoles.md
