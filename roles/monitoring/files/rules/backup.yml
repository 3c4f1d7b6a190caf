# Backups of Redis. Each instance tells what the repository has, as of its own last run, and how that run ended.
groups:
  - name: backup
    rules:
      # -- recorded; a host that has not run since knows less, so that the latest counts. Instances that are no replicas of each
      # other have backups of their own: there the oldest of these counts. The shards of a cluster are one backup together
      - record: deployment:redis_backup_newest:seconds
        expr: >-
          min by (deployment) (cistern_redis_backup_timestamp_seconds and on (deployment) cistern:redis_replicas == 0
          unless on (deployment) cistern:redis_nodes)
          or max by (deployment) (cistern_redis_backup_timestamp_seconds)
      - record: deployment:redis_backup_verified:seconds
        expr: >-
          min by (deployment) (cistern_redis_backup_verified_timestamp_seconds and on (deployment) cistern:redis_replicas == 0
          unless on (deployment) cistern:redis_nodes)
          or max by (deployment) (cistern_redis_backup_verified_timestamp_seconds)
      - record: redis_backup_age_seconds
        expr: time() - deployment:redis_backup_newest:seconds
      # 0 is never, which has no age
      - record: redis_backup_verified_age_seconds
        expr: time() - (deployment:redis_backup_verified:seconds > 0)

      # -- is there one?
      # A copy takes its time, hence the quarter of an hour. Before the first backup nothing is told: a day is what a daily one
      # may take to come, and what the exporters may be away for, which has alerts of its own.
      - alert: RedisBackupOld
        expr: >-
          redis_backup_age_seconds
          > max by (deployment) (cistern_redis_backup_period_seconds) * on () group_left () cistern:threshold:backup_periods + 900
          or (cistern:redis_backup_declared offset 1d and cistern:redis_backup_declared
          unless on (deployment) max_over_time(cistern_redis_backup_timestamp_seconds[1d]))
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The newest backup of {{ $labels.deployment }} is old, or there is none.
          description: >-
            {{ range query (printf "redis_backup_age_seconds{deployment=\"%s\"}" $labels.deployment) }}It is
            {{ .Value | humanizeDuration }} old.{{ else }}No host has told of one for a day.{{ end }}
            What has changed since is lost with the deployment.
          runbook_url: docs/alerts/RedisBackupOld.md
      # The timers of a deployment go off within a minute of each other: who began two minutes before the run that failed, and has
      # a backup, has made up for it.
      - alert: RedisBackupFailed
        expr: >-
          cistern_redis_backup_run_success == 0
          and cistern_redis_backup_repository_reachable == 1
          unless cistern_redis_backup_run_timestamp_seconds
          < on (deployment) group_left () deployment:redis_backup_newest:seconds + 120
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The last run of the backup of {{ $labels.deployment }} on the machine of {{ $labels.instance }} failed.
          description: >-
            No host has taken one since.
            {{ range query (printf "redis_backup_age_seconds{deployment=\"%s\"}" $labels.deployment) }}The newest is
            {{ .Value | humanizeDuration }} old.{{ else }}There is none yet.{{ end }}
          runbook_url: docs/alerts/RedisBackupFailed.md
      - alert: RedisBackupRepositoryUnreachable
        expr: cistern_redis_backup_repository_reachable == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The machine of {{ $labels.instance }} does not reach the repository of the backups of {{ $labels.deployment }}.
          description: Its last run could put nothing there, and cannot tell what is there. Other machines may reach it.
          runbook_url: docs/alerts/RedisBackupRepositoryUnreachable.md

      # -- is it any good?
      # as above: another host may verify it in the same minute, and takes as long as it takes
      - alert: RedisBackupVerificationFailed
        expr: >-
          cistern_redis_backup_verify_success == 0
          unless cistern_redis_backup_verify_run_timestamp_seconds
          < on (deployment) group_left () deployment:redis_backup_verified:seconds + 120
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: The backup of {{ $labels.deployment }} could not be verified on the machine of {{ $labels.instance }}.
          description: It could not be restored, or is not what was copied. No other one has been verified since.
          runbook_url: docs/alerts/RedisBackupVerificationFailed.md
      # One that was never verified is counted from when it was first heard of: a weekly verification comes within eight days.
      - alert: RedisBackupUnverified
        expr: >-
          redis_backup_verified_age_seconds
          > max by (deployment) (cistern_redis_backup_verify_period_seconds)
          * on () group_left () cistern:threshold:backup_verify_periods
          or (deployment:redis_backup_verified:seconds == 0
          and on (deployment) cistern_redis_backup_verified_timestamp_seconds offset 8d
          and on (deployment) cistern_redis_backup_verify_period_seconds)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: No backup of {{ $labels.deployment }} has been verified for long, or ever.
          description: >-
            {{ range query (printf "redis_backup_verified_age_seconds{deployment=\"%s\"}" $labels.deployment) }}The last time was
            {{ .Value | humanizeDuration }} ago.{{ else }}There have been backups for more than a week.{{ end }}
            Nobody knows whether they can be restored.
          runbook_url: docs/alerts/RedisBackupUnverified.md
      # a host that does not know of the newest one yet compares two others
      - alert: RedisBackupShrunk
        expr: >-
          min by (deployment) (cistern_redis_backup_keys
          / (cistern_redis_backup_previous_keys >= on () group_left () cistern:threshold:backup_shrunk_keys)
          and cistern_redis_backup_timestamp_seconds >= on (deployment) group_left () deployment:redis_backup_newest:seconds)
          < on () group_left () cistern:threshold:backup_shrunk_share
          or min by (deployment) (cistern_redis_backup_shrunk_ratio
          and cistern_redis_backup_timestamp_seconds >= on (deployment) group_left () deployment:redis_backup_newest:seconds)
          < on () group_left () cistern:threshold:backup_shrunk_share
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The newest backup of {{ $labels.deployment }} has {{ $value | humanizePercentage }} of the data of an earlier one.
          description: Keys were deleted or have expired. The last backup before the drop does not expire until you restore or confirm it.
          runbook_url: docs/alerts/RedisBackupShrunk.md
