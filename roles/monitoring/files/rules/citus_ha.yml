# Citus groups with high availability. Only their targets have the labels citus_group and citus_replication.
groups:
  - name: citus_ha
    rules:
      - alert: CitusNoPrimary
        # A streaming standby shows that the primary is running, even if its exporter is down.
        expr: >-
          group by (deployment, citus_group) (up{job="postgresql", citus_group!=""})
          unless on (deployment, citus_group) (citus_ha_standby == 0 or citus_ha_streaming == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Group {{ $labels.citus_group }} of {{ $labels.deployment }} has no primary.
          description: If it is group 0, all queries fail. Otherwise, queries that need the group's shards fail.
          runbook_url: docs/alerts/CitusNoPrimary.md
      - alert: CitusMultiplePrimaries
        expr: count by (deployment, citus_group) (citus_ha_standby == 0) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Group {{ $labels.citus_group }} of {{ $labels.deployment }} has {{ $value }} primaries.
          description: Writes to a primary that is not Patroni's leader are lost when it rejoins.
          runbook_url: docs/alerts/CitusMultiplePrimaries.md
      - alert: CitusNoSynchronousStandby
        expr: citus_ha_synchronous_standbys{citus_replication="sync"} == 0 and on (instance) citus_ha_standby == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The primary {{ $labels.instance }} of group {{ $labels.citus_group }} has no synchronous standby.
          description: The group cannot fail over. Commits exist on one server only or, with synchronous_mode_strict, they block.
          runbook_url: docs/alerts/CitusNoSynchronousStandby.md
      - alert: CitusStandbyNotStreaming
        expr: >-
          (citus_ha_streaming == 0 and on (instance) citus_ha_standby == 1)
          or (pg_up{job="postgresql"} == 0 and on (deployment, citus_group) citus_ha_standby == 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The standby {{ $labels.instance }} of group {{ $labels.citus_group }} is down or does not replicate.
          description: It cannot replace the primary, and its replication slot retains WAL there.
          runbook_url: docs/alerts/CitusStandbyNotStreaming.md
      - alert: CitusStandbyLag
        expr: citus_ha_replay_lag_bytes > on () group_left () cistern:threshold:replica_lag_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The standby {{ $labels.standby }} is {{ $value | humanize1024 }}B behind {{ $labels.instance }}.
          description: A failover takes longer. With asynchronous replication, it can lose commits or be refused.
          runbook_url: docs/alerts/CitusStandbyLag.md
      - alert: CitusFailoverServiceDown
        expr: node_systemd_unit_state{job="node", state="active", name=~"patroni@.+|cistern-etcd.service"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The unit {{ $labels.name }} on {{ $labels.instance }} is not running.
          description: A member without Patroni cannot take part in a failover. No group can fail over without a majority of etcd members.
          runbook_url: docs/alerts/CitusFailoverServiceDown.md
