# promtool tests for the rules in node.yml. Run them with `make alerts`.
rule_files:
  - rules/thresholds.yml
  - ../../roles/monitoring/files/rules/node.yml
group_eval_order: [thresholds, node]
evaluation_interval: 1m
tests:
  - name: 'NodeDown: fires if the scrape fails'
    interval: 1m
    input_series:
      - {series: 'up{job="node", instance="redis1"}', values: '1 0x30'}
      - {series: 'up{job="node", instance="redis2"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 2m, alertname: NodeDown, exp_alerts: []}
      - eval_time: 3m
        alertname: NodeDown
        exp_alerts:
          - exp_labels: {instance: redis1, job: node, severity: critical}
            exp_annotations: {values: '<redis1>'}
  - name: 'NodeDown: ignores other jobs on the machine'
    interval: 1m
    input_series:
      - {series: 'up{job="node", instance="redis1"}', values: '1x30'}
      - {series: 'up{job="redis", deployment="cache", instance="redis1"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: NodeDown, exp_alerts: []}
  - name: 'NodeRebooted: fires for 15 minutes after boot'
    interval: 1m
    input_series:
      - {series: 'node_boot_time_seconds{job="node", instance="redis1"}', values: '0x60'}
      - {series: 'node_boot_time_seconds{job="node", instance="redis2"}', values: '-900x60'}
    alert_rule_test:
      - eval_time: 0m
        alertname: NodeRebooted
        exp_alerts:
          - exp_labels: {instance: redis1, job: node, severity: info}
            exp_annotations: {values: '<redis1><0s>'}
      - eval_time: 14m
        alertname: NodeRebooted
        exp_alerts:
          - exp_labels: {instance: redis1, job: node, severity: info}
            exp_annotations: {values: '<redis1><14m 0s>'}
      - {eval_time: 15m, alertname: NodeRebooted, exp_alerts: []}
  - name: 'NodeRebooted: ignores an older boot and a missing metric'
    interval: 1m
    input_series:
      - {series: 'node_boot_time_seconds{job="node", instance="redis1"}', values: '0x60'}
      - {series: 'up{job="node", instance="redis2"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 15m, alertname: NodeRebooted, exp_alerts: []}
  - name: 'NodeDiskLow: fires only below the threshold'
    interval: 1m
    input_series:
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '50 14x60'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '100x60'
      - series: 'node_filesystem_readonly{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x60'
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis1", device="/dev/vda", mountpoint="/srv", fstype="ext4"}'
        values: '14x60'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis1", device="/dev/vda", mountpoint="/srv", fstype="ext4"}'
        values: '100x60'
      - series: 'node_filesystem_readonly{job="node", instance="redis1", device="/dev/vda", mountpoint="/srv", fstype="ext4"}'
        values: '0x60'
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '15x60'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '100x60'
      - series: 'node_filesystem_readonly{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x60'
    alert_rule_test:
      - {eval_time: 14m, alertname: NodeDiskLow, exp_alerts: []}
      - eval_time: 15m
        alertname: NodeDiskLow
        exp_alerts:
          - exp_labels: {device: "/dev/vda", instance: redis1, severity: warning}
            exp_annotations: {values: '</dev/vda><redis1><14%>'}
  - name: 'NodeDiskLow: ignores the exact threshold and read-only, in-memory or empty file systems'
    interval: 1m
    input_series:
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '15x60'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '100x60'
      - series: 'node_filesystem_readonly{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x60'
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x60'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '100x60'
      - series: 'node_filesystem_readonly{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '1x60'
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis3", device="/dev/vda", mountpoint="/", fstype="tmpfs"}'
        values: '0x60'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis3", device="/dev/vda", mountpoint="/", fstype="tmpfs"}'
        values: '100x60'
      - series: 'node_filesystem_readonly{job="node", instance="redis3", device="/dev/vda", mountpoint="/", fstype="tmpfs"}'
        values: '0x60'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis4", device="/dev/vdb", mountpoint="/mnt", fstype="ext4"}'
        values: '0x60'
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis4", device="/dev/vdb", mountpoint="/mnt", fstype="ext4"}'
        values: '0x60'
      - series: 'node_filesystem_readonly{job="node", instance="redis4", device="/dev/vdb", mountpoint="/mnt", fstype="ext4"}'
        values: '0x60'
    alert_rule_test:
      - {eval_time: 40m, alertname: NodeDiskLow, exp_alerts: []}
  - name: 'NodeDiskFull: fires only below the threshold'
    interval: 1m
    input_series:
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '50 4x60'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '100x60'
      - series: 'node_filesystem_readonly{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x60'
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '5x60'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '100x60'
      - series: 'node_filesystem_readonly{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x60'
    alert_rule_test:
      - {eval_time: 2m, alertname: NodeDiskFull, exp_alerts: []}
      - eval_time: 3m
        alertname: NodeDiskFull
        exp_alerts:
          - exp_labels: {device: "/dev/vda", instance: redis1, severity: critical}
            exp_annotations: {values: '</dev/vda><redis1><4%>'}
  - name: 'NodeDiskFull: does not fire at the exact threshold'
    interval: 1m
    input_series:
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '5x60'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '100x60'
      - series: 'node_filesystem_readonly{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x60'
    alert_rule_test:
      - {eval_time: 40m, alertname: NodeDiskFull, exp_alerts: []}
  - name: 'NodeDiskFilling: fires if the disk fills in one day, but not in two'
    interval: 1m
    input_series:
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '80-0.1x700'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '100x700'
      - series: 'node_filesystem_readonly{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x700'
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '40-0.01x700'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '100x700'
      - series: 'node_filesystem_readonly{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x700'
    alert_rule_test:
      - {eval_time: 370m, alertname: NodeDiskFilling, exp_alerts: []}
      - {eval_time: 419m, alertname: NodeDiskFilling, exp_alerts: []}
      - eval_time: 420m
        alertname: NodeDiskFilling
        exp_alerts:
          - exp_labels: {device: "/dev/vda", instance: redis1, severity: warning}
            exp_annotations: {values: '</dev/vda><redis1>'}
  - name: 'NodeDiskFilling: ignores a mostly empty disk and growth that has stopped'
    interval: 1m
    input_series:
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '97-0.1x450'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '100x450'
      - series: 'node_filesystem_readonly{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x450'
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '20x450'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '100x450'
      - series: 'node_filesystem_readonly{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x450'
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis3", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '_x350 40-0.3x100'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis3", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '100x450'
      - series: 'node_filesystem_readonly{job="node", instance="redis3", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x450'
    alert_rule_test:
      - {eval_time: 440m, alertname: NodeDiskFilling, exp_alerts: []}
  - name: 'NodeDiskFilling: ignores a half-empty disk and one that is already full'
    interval: 1m
    input_series:
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '95-0.25x180 50x300'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '100x500'
      - series: 'node_filesystem_readonly{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x500'
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x500'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '100x500'
      - series: 'node_filesystem_readonly{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x500'
    alert_rule_test:
      - {eval_time: 425m, alertname: NodeDiskFilling, exp_alerts: []}
  - name: 'NodeMemoryLow: fires only below the threshold'
    interval: 1m
    input_series:
      - {series: 'node_memory_MemAvailable_bytes{job="node", instance="redis1"}', values: '50 9x60'}
      - {series: 'node_memory_MemTotal_bytes{job="node", instance="redis1"}', values: '100x60'}
      - {series: 'node_memory_MemAvailable_bytes{job="node", instance="redis2"}', values: '10x60'}
      - {series: 'node_memory_MemTotal_bytes{job="node", instance="redis2"}', values: '100x60'}
    alert_rule_test:
      - {eval_time: 10m, alertname: NodeMemoryLow, exp_alerts: []}
      - eval_time: 11m
        alertname: NodeMemoryLow
        exp_alerts:
          - exp_labels: {instance: redis1, job: node, severity: warning}
            exp_annotations: {values: '<redis1><9%>'}
  - name: 'NodeMemoryLow: ignores the exact threshold and a missing metric'
    interval: 1m
    input_series:
      - {series: 'node_memory_MemAvailable_bytes{job="node", instance="redis1"}', values: '10x60'}
      - {series: 'node_memory_MemTotal_bytes{job="node", instance="redis1"}', values: '100x60'}
      - {series: 'node_memory_MemAvailable_bytes{job="node", instance="redis2"}', values: '_x60'}
      - {series: 'node_memory_MemTotal_bytes{job="node", instance="redis2"}', values: '100x60'}
    alert_rule_test:
      - {eval_time: 40m, alertname: NodeMemoryLow, exp_alerts: []}
  - name: 'NodeOomKill: fires after an OOM kill'
    interval: 1m
    input_series:
      - {series: 'node_vmstat_oom_kill{job="node", instance="redis1"}', values: '3x10 4x40'}
      - {series: 'node_vmstat_oom_kill{job="node", instance="redis2"}', values: '3x50'}
    alert_rule_test:
      - {eval_time: 10m, alertname: NodeOomKill, exp_alerts: []}
      - eval_time: 11m
        alertname: NodeOomKill
        exp_alerts:
          - exp_labels: {instance: redis1, job: node, severity: critical}
            exp_annotations: {values: '<redis1>'}
      - {eval_time: 22m, alertname: NodeOomKill, exp_alerts: []}
  - name: 'NodeOomKill: ignores old kills and a counter reset'
    interval: 1m
    input_series:
      - {series: 'node_vmstat_oom_kill{job="node", instance="redis1"}', values: '3x50'}
      - {series: 'node_vmstat_oom_kill{job="node", instance="redis2"}', values: '3x10 0x40'}
    alert_rule_test:
      - {eval_time: 12m, alertname: NodeOomKill, exp_alerts: []}
  - name: 'NodeClockSkew: fires for an offset above the threshold in either direction'
    interval: 1m
    input_series:
      - {series: 'node_timex_offset_seconds{job="node", instance="redis1"}', values: '0 0.11x40'}
      - {series: 'node_timex_offset_seconds{job="node", instance="redis2"}', values: '0 -0.11x40'}
      - {series: 'node_timex_offset_seconds{job="node", instance="redis3"}', values: '0.1x40'}
    alert_rule_test:
      - {eval_time: 10m, alertname: NodeClockSkew, exp_alerts: []}
      - eval_time: 11m
        alertname: NodeClockSkew
        exp_alerts:
          - exp_labels: {instance: redis1, job: node, severity: warning}
            exp_annotations: {values: '<redis1><110ms>'}
          - exp_labels: {instance: redis2, job: node, severity: warning}
            exp_annotations: {values: '<redis2><110ms>'}
  - name: 'NodeClockSkew: does not fire at the exact threshold'
    interval: 1m
    input_series:
      - {series: 'node_timex_offset_seconds{job="node", instance="redis1"}', values: '0.1x40'}
      - {series: 'node_timex_offset_seconds{job="node", instance="redis2"}', values: '-0.1x40'}
    alert_rule_test:
      - {eval_time: 30m, alertname: NodeClockSkew, exp_alerts: []}
  - name: 'NodeClockUnsynchronised: fires if the clock is not synchronized'
    interval: 1m
    input_series:
      - {series: 'node_timex_sync_status{job="node", instance="redis1"}', values: '1 0x60'}
      - {series: 'node_timex_maxerror_seconds{job="node", instance="redis1"}', values: '16x60'}
      - {series: 'node_timex_sync_status{job="node", instance="redis2"}', values: '1x60'}
      - {series: 'node_timex_maxerror_seconds{job="node", instance="redis2"}', values: '16x60'}
      - {series: 'node_timex_sync_status{job="node", instance="redis3"}', values: '0x60'}
      - {series: 'node_timex_maxerror_seconds{job="node", instance="redis3"}', values: '15x60'}
    alert_rule_test:
      - {eval_time: 30m, alertname: NodeClockUnsynchronised, exp_alerts: []}
      - eval_time: 31m
        alertname: NodeClockUnsynchronised
        exp_alerts:
          - exp_labels: {instance: redis1, job: node, severity: warning}
            exp_annotations: {values: '<redis1>'}
  - name: 'NodeClockUnsynchronised: ignores a synchronized clock and a brief loss of sync'
    interval: 1m
    input_series:
      - {series: 'node_timex_sync_status{job="node", instance="redis2"}', values: '1x60'}
      - {series: 'node_timex_maxerror_seconds{job="node", instance="redis2"}', values: '16x60'}
      - {series: 'node_timex_sync_status{job="node", instance="redis3"}', values: '0x60'}
      - {series: 'node_timex_maxerror_seconds{job="node", instance="redis3"}', values: '15x60'}
    alert_rule_test:
      - {eval_time: 50m, alertname: NodeClockUnsynchronised, exp_alerts: []}
  - name: 'NodeUnitFailed: fires for a managed unit'
    interval: 1m
    input_series:
      - series: 'node_systemd_unit_state{job="node", instance="redis1", name="cistern-walk.service", state="failed", type="simple"}'
        values: '0 1x30'
      - series: 'node_systemd_unit_state{job="node", instance="redis1", name="redis-server.service", state="failed", type="simple"}'
        values: '0x30'
      - series: 'node_systemd_unit_state{job="node", instance="redis1", name="postgresql@17-citus.service", state="failed", type="simple"}'
        values: '0 1x30'
    alert_rule_test:
      - {eval_time: 5m, alertname: NodeUnitFailed, exp_alerts: []}
      - eval_time: 6m
        alertname: NodeUnitFailed
        exp_alerts:
          - exp_labels: {instance: redis1, job: node, name: cistern-walk.service, severity: warning, state: failed, type: simple}
            exp_annotations: {values: '<redis1><cistern-walk.service>'}
          - exp_labels: {instance: redis1, job: node, name: "postgresql@17-citus.service", severity: warning, state: failed, type: simple}
            exp_annotations: {values: '<redis1><postgresql@17-citus.service>'}
  - name: 'NodeUnitFailed: ignores unrelated and healthy units'
    interval: 1m
    input_series:
      - series: 'node_systemd_unit_state{job="node", instance="redis1", name="smartd.service", state="failed", type="simple"}'
        values: '1x30'
      - series: 'node_systemd_unit_state{job="node", instance="redis1", name="redis-server.service", state="failed", type="simple"}'
        values: '0x30'
      - series: 'node_systemd_unit_state{job="node", instance="redis1", name="redis-server.service", state="active", type="simple"}'
        values: '1x30'
    alert_rule_test:
      - {eval_time: 20m, alertname: NodeUnitFailed, exp_alerts: []}
  - name: 'CertificateExpiring: fires less than two weeks before expiry'
    interval: 1m
    input_series:
      - {series: 'cistern_certificate_expiry_timestamp_seconds{job="node", instance="redis1", path="/etc/ssl/a.crt"}', values: '1209600x60'}
    alert_rule_test:
      - {eval_time: 15m, alertname: CertificateExpiring, exp_alerts: []}
      - eval_time: 20m
        alertname: CertificateExpiring
        exp_alerts:
          - exp_labels: {instance: redis1, job: node, path: /etc/ssl/a.crt, severity: critical}
            exp_annotations: {values: '<redis1></etc/ssl/a.crt><13d 23h 40m 0s>'}
  - name: 'CertificateExpiring: does not fire a month before expiry'
    interval: 1m
    input_series:
      - {series: 'cistern_certificate_expiry_timestamp_seconds{job="node", instance="redis1", path="/etc/ssl/a.crt"}', values: '2592000x60'}
    alert_rule_test:
      - {eval_time: 50m, alertname: CertificateExpiring, exp_alerts: []}
  - name: 'NodeTextfileScrapeError: fires if a file is unreadable'
    interval: 1m
    input_series:
      - {series: 'node_textfile_scrape_error{job="node", instance="redis1"}', values: '0 1x30'}
      - {series: 'node_textfile_scrape_error{job="node", instance="redis2"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 15m, alertname: NodeTextfileScrapeError, exp_alerts: []}
      - eval_time: 16m
        alertname: NodeTextfileScrapeError
        exp_alerts:
          - exp_labels: {instance: redis1, job: node, severity: warning}
            exp_annotations: {values: '<redis1>'}
  - name: 'NodeTextfileScrapeError: ignores readable files and a missing metric'
    interval: 1m
    input_series:
      - {series: 'node_textfile_scrape_error{job="node", instance="redis1"}', values: '0x30'}
      - {series: 'up{job="node", instance="redis2"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 25m, alertname: NodeTextfileScrapeError, exp_alerts: []}
  - name: 'recording rules: a device of size 0 has no ratio'
    interval: 1m
    input_series:
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '25x20'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '100x20'
      - series: 'node_filesystem_readonly{job="node", instance="redis1", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x20'
      - series: 'node_filesystem_avail_bytes{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x20'
      - series: 'node_filesystem_size_bytes{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x20'
      - series: 'node_filesystem_readonly{job="node", instance="redis2", device="/dev/vda", mountpoint="/", fstype="ext4"}'
        values: '0x20'
    promql_expr_test:
      - eval_time: 10m
        expr: 'device:node_disk_free:ratio'
        exp_samples:
          - {labels: 'device:node_disk_free:ratio{instance="redis1", device="/dev/vda"}', value: 0.25}
