# promtool tests for the rules in monitoring.yml. Run them with `make alerts`.
rule_files:
  - rules/thresholds.yml
  - ../../roles/monitoring/files/rules/monitoring.yml
group_eval_order: [thresholds, monitoring]
evaluation_interval: 1m
tests:
  - name: 'Watchdog: always fires'
    interval: 1m
    alert_rule_test:
      - eval_time: 0m
        alertname: Watchdog
        exp_alerts:
          - exp_labels: {severity: "none"}
      - eval_time: 60m
        alertname: Watchdog
        exp_alerts:
          - exp_labels: {severity: "none"}
  - name: 'PrometheusConfigReloadFailed: fires if the last reload failed'
    interval: 1m
    input_series:
      - {series: 'prometheus_config_last_reload_successful{job="prometheus", instance="monitor1"}', values: '1 0x30'}
    alert_rule_test:
      - {eval_time: 5m, alertname: PrometheusConfigReloadFailed, exp_alerts: []}
      - eval_time: 6m
        alertname: PrometheusConfigReloadFailed
        exp_alerts:
          - exp_labels: {instance: monitor1, job: prometheus, severity: critical}
            exp_annotations: {values: '<monitor1>'}
  - name: 'PrometheusConfigReloadFailed: does not fire after a successful reload'
    interval: 1m
    input_series:
      - {series: 'prometheus_config_last_reload_successful{job="prometheus", instance="monitor1"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: PrometheusConfigReloadFailed, exp_alerts: []}
  - name: 'PrometheusRuleFailures: fires on repeated failures'
    interval: 1m
    input_series:
      - series: >-
          prometheus_rule_evaluation_failures_total{job="prometheus", instance="monitor1", rule_group="/etc/prometheus/rules/redis.yml;redis"}
        values: '0x5 1+1x30'
    alert_rule_test:
      - {eval_time: 6m, alertname: PrometheusRuleFailures, exp_alerts: []}
      - eval_time: 11m
        alertname: PrometheusRuleFailures
        exp_alerts:
          - exp_labels: {instance: monitor1, job: prometheus, rule_group: "/etc/prometheus/rules/redis.yml;redis", severity: critical}
            exp_annotations: {values: '<monitor1></etc/prometheus/rules/redis.yml;redis>'}
  - name: 'PrometheusRuleFailures: ignores an earlier single failure'
    interval: 1m
    input_series:
      - series: >-
          prometheus_rule_evaluation_failures_total{job="prometheus", instance="monitor1", rule_group="/etc/prometheus/rules/redis.yml;redis"}
        values: '4x30'
    alert_rule_test:
      - {eval_time: 20m, alertname: PrometheusRuleFailures, exp_alerts: []}
  - name: 'PrometheusNotificationsFailing: fires on send errors'
    interval: 1m
    input_series:
      - series: 'prometheus_notifications_errors_total{job="prometheus", instance="monitor1", alertmanager="http://127.0.0.1:9093/api/v2/alerts"}'
        values: '0x5 60+60x30'
      - {series: 'prometheus_notifications_dropped_total{job="prometheus", instance="monitor1"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 6m, alertname: PrometheusNotificationsFailing, exp_alerts: []}
      - eval_time: 11m
        alertname: PrometheusNotificationsFailing
        exp_alerts:
          - exp_labels: {alertmanager: "http://127.0.0.1:9093/api/v2/alerts", instance: monitor1, job: prometheus, severity: critical}
            exp_annotations: {values: '<monitor1><1>'}
  - name: 'PrometheusNotificationsFailing: fires on dropped notifications'
    interval: 1m
    input_series:
      - series: 'prometheus_notifications_errors_total{job="prometheus", instance="monitor1", alertmanager="http://127.0.0.1:9093/api/v2/alerts"}'
        values: '0x30'
      - {series: 'prometheus_notifications_dropped_total{job="prometheus", instance="monitor1"}', values: '0x5 60+60x30'}
    alert_rule_test:
      - {eval_time: 6m, alertname: PrometheusNotificationsFailing, exp_alerts: []}
      - eval_time: 11m
        alertname: PrometheusNotificationsFailing
        exp_alerts:
          - exp_labels: {instance: monitor1, job: prometheus, severity: critical}
            exp_annotations: {values: '<monitor1><1>'}
  - name: 'PrometheusNotificationsFailing: does not fire without errors'
    interval: 1m
    input_series:
      - series: 'prometheus_notifications_errors_total{job="prometheus", instance="monitor1", alertmanager="http://127.0.0.1:9093/api/v2/alerts"}'
        values: '5x30'
      - {series: 'prometheus_notifications_dropped_total{job="prometheus", instance="monitor1"}', values: '5x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: PrometheusNotificationsFailing, exp_alerts: []}
  - name: 'PrometheusNoAlertmanager: fires if no Alertmanager is discovered'
    interval: 1m
    input_series:
      - {series: 'prometheus_notifications_alertmanagers_discovered{job="prometheus", instance="monitor1"}', values: '1 0x30'}
    alert_rule_test:
      - {eval_time: 5m, alertname: PrometheusNoAlertmanager, exp_alerts: []}
      - eval_time: 6m
        alertname: PrometheusNoAlertmanager
        exp_alerts:
          - exp_labels: {instance: monitor1, job: prometheus, severity: critical}
            exp_annotations: {values: '<monitor1>'}
  - name: 'PrometheusNoAlertmanager: does not fire if an Alertmanager is discovered'
    interval: 1m
    input_series:
      - {series: 'prometheus_notifications_alertmanagers_discovered{job="prometheus", instance="monitor1"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: PrometheusNoAlertmanager, exp_alerts: []}
  - name: 'AlertmanagerDown: fires if the scrape fails'
    interval: 1m
    input_series:
      - {series: 'up{job="alertmanager", instance="monitor1"}', values: '1 0x30'}
    alert_rule_test:
      - {eval_time: 2m, alertname: AlertmanagerDown, exp_alerts: []}
      - eval_time: 3m
        alertname: AlertmanagerDown
        exp_alerts:
          - exp_labels: {instance: monitor1, job: alertmanager, severity: critical}
            exp_annotations: {values: '<monitor1>'}
  - name: 'AlertmanagerDown: does not fire if the scrape succeeds'
    interval: 1m
    input_series:
      - {series: 'up{job="alertmanager", instance="monitor1"}', values: '1x30'}
      - {series: 'up{job="node", instance="redis1"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: AlertmanagerDown, exp_alerts: []}
  - name: 'AlertmanagerConfigReloadFailed: fires if the last reload failed'
    interval: 1m
    input_series:
      - {series: 'alertmanager_config_last_reload_successful{job="alertmanager", instance="monitor1"}', values: '1 0x30'}
    alert_rule_test:
      - {eval_time: 5m, alertname: AlertmanagerConfigReloadFailed, exp_alerts: []}
      - eval_time: 6m
        alertname: AlertmanagerConfigReloadFailed
        exp_alerts:
          - exp_labels: {instance: monitor1, job: alertmanager, severity: critical}
            exp_annotations: {values: '<monitor1>'}
  - name: 'AlertmanagerConfigReloadFailed: does not fire after a successful reload'
    interval: 1m
    input_series:
      - {series: 'alertmanager_config_last_reload_successful{job="alertmanager", instance="monitor1"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: AlertmanagerConfigReloadFailed, exp_alerts: []}
  - name: 'AlertmanagerNotificationsFailing: fires if a receiver rejects notifications'
    interval: 1m
    input_series:
      - series: 'alertmanager_notifications_failed_total{job="alertmanager", instance="monitor1", integration="webhook"}'
        values: '0x5 60+60x30'
    alert_rule_test:
      - {eval_time: 6m, alertname: AlertmanagerNotificationsFailing, exp_alerts: []}
      - eval_time: 11m
        alertname: AlertmanagerNotificationsFailing
        exp_alerts:
          - exp_labels: {instance: monitor1, integration: webhook, job: alertmanager, severity: critical}
            exp_annotations: {values: '<monitor1><webhook><1>'}
  - name: 'AlertmanagerNotificationsFailing: ignores earlier failures'
    interval: 1m
    input_series:
      - {series: 'alertmanager_notifications_failed_total{job="alertmanager", instance="monitor1", integration="webhook"}', values: '5x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: AlertmanagerNotificationsFailing, exp_alerts: []}
