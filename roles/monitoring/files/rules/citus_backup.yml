# Backups of Citus. Each node reports its own: what the repository has of it, as of its last run, and how that run ended. Restore points
# are those of the whole cluster, which the coordinator reports.
groups:
  - name: citus_backup
    rules:
      # -- is there one?
      # A copy takes its time, hence the quarter of an hour. The first one is taken within an hour.
      - alert: CitusBackupOld
        expr: >-
          time() - cistern_citus_backup_timestamp_seconds
          > cistern_citus_backup_period_seconds * on () group_left () cistern:threshold:backup_periods + 900
          or (cistern_citus_backup_backups == 0 and cistern_citus_backup_backups offset 1d == 0)
          or (cistern:citus_backup_declared offset 1d and cistern:citus_backup_declared
          unless on (deployment) max_over_time(cistern_citus_backup_backups[1d])) * 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The newest backup of {{ $labels.deployment }}{{ with $labels.instance }} on {{ . }}{{ end }} is old, or there is none.
          description: >-
            {{ if $value }}It is {{ $value | humanizeDuration }} old. A restore has to replay all WAL since, if that was archived.
            {{- else }}There has been none for a day. Without one of each node the cluster cannot be restored.{{ end }}
          runbook_url: docs/alerts/CitusBackupOld.md
      # one that cannot reach the repository has an alert of its own
      - alert: CitusBackupFailed
        expr: cistern_citus_backup_run_success == 0 and cistern_citus_backup_repository_reachable == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The last backup of {{ $labels.deployment }} on {{ $labels.instance }} failed.
          description: >-
            {{ range query (printf "time() - cistern_citus_backup_timestamp_seconds{deployment=\"%s\", instance=\"%s\"}"
            $labels.deployment $labels.instance) }}The newest one of this node is {{ .Value | humanizeDuration }} old.
            {{- else }}This node has none yet.{{ end }}
          runbook_url: docs/alerts/CitusBackupFailed.md
      - alert: CitusBackupRepositoryUnreachable
        expr: cistern_citus_backup_repository_reachable == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The machine of {{ $labels.instance }} does not reach the repository of the backups of {{ $labels.deployment }}.
          description: Its last run could put nothing there. WAL waits on its disk meanwhile.
          runbook_url: docs/alerts/CitusBackupRepositoryUnreachable.md

      # -- does it lead to now?
      # A check looks once an hour. One that fails may have met a short outage, which nobody has to get up for; two in a row have not.
      # What waits is known at once. A node has one alert for both: `instance` is all that they have in common.
      - alert: CitusArchiveFailing
        expr: >-
          group by (instance) (max_over_time(cistern_citus_backup_check_success[65m]) == 0)
          or group by (instance) (citus_archive_waiting_seconds > on () group_left () cistern:threshold:archive_waiting_seconds)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The WAL of {{ $labels.instance }} does not get into the repository of its backups.
          description: >-
            {{ range query (printf "citus_archive_waiting_seconds{instance=\"%s\"} > 0" $labels.instance) }}The oldest waits for
            {{ .Value | humanizeDuration }}.{{ else }}Its checks do not find it there.{{ end }}
            What changes now cannot be restored, and the disk fills until PostgreSQL stops.
          runbook_url: docs/alerts/CitusArchiveFailing.md
      # Nodes may take a quarter of an hour to archive what a point needs. One that was never made is counted from when it was first
      # heard of.
      - alert: CitusRestorePointOld
        expr: >-
          time() - (cistern_citus_backup_point_timestamp_seconds > 0)
          > cistern_citus_backup_point_period_seconds * on () group_left () cistern:threshold:backup_periods + 900
          or (cistern_citus_backup_point_timestamp_seconds == 0 and cistern_citus_backup_point_timestamp_seconds offset 1d)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The newest restore point of {{ $labels.deployment }} is old, or there is none.
          description: >-
            {{ if $value }}It is {{ $value | humanizeDuration }} old. What all nodes have written since is lost with one of them.
            {{- else }}There has been none for a day. Without one no backup can be restored.{{ end }}
          runbook_url: docs/alerts/CitusRestorePointOld.md

      # -- is it any good?
      - alert: CitusBackupVerificationFailed
        expr: cistern_citus_backup_verify_success == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The backup of {{ $labels.deployment }} could not be verified on {{ $labels.instance }}.
          description: It could not be restored, or it lacks shards of this node. Without one of each node the cluster cannot be restored.
          runbook_url: docs/alerts/CitusBackupVerificationFailed.md
      # One that was never verified is counted from when it was first heard of: a weekly verification comes within eight days.
      - alert: CitusBackupUnverified
        expr: >-
          time() - (cistern_citus_backup_verified_timestamp_seconds > 0)
          > cistern_citus_backup_verify_period_seconds * on () group_left () cistern:threshold:backup_verify_periods
          or (cistern_citus_backup_verified_timestamp_seconds == 0
          and cistern_citus_backup_verified_timestamp_seconds offset 8d
          and cistern_citus_backup_verify_period_seconds)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: No backup of {{ $labels.deployment }} on {{ $labels.instance }} has been verified for long, or ever.
          description: >-
            {{ if $value }}The last time was {{ $value | humanizeDuration }} ago.
            {{- else }}There have been backups for more than a week.{{ end }} Nobody knows whether they can be restored.
          runbook_url: docs/alerts/CitusBackupUnverified.md
      - alert: CitusBackupShrunk
        expr: >-
          cistern_citus_backup_bytes
          / (cistern_citus_backup_previous_bytes >= on () group_left () cistern:threshold:backup_shrunk_bytes)
          < on () group_left () cistern:threshold:backup_shrunk_share
          or cistern_citus_backup_point_shrunk_ratio < on () group_left () cistern:threshold:backup_shrunk_share
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The newest backup of {{ $labels.deployment }} on {{ $labels.instance }} has {{ $value | humanizePercentage }} of the bytes of
            an earlier one.
          description: Rows were deleted, or shards have moved to another node. After a deletion, backups stop expiring until you restore or confirm it.
          runbook_url: docs/alerts/CitusBackupShrunk.md
