# Does each alert of monitoring.yml fire when it should, and not when it should not? `make alerts`.
rule_files:
  - rules/thresholds.yml
  - ../../roles/monitoring/files/rules/monitoring.yml
group_eval_order: [thresholds, monitoring]
evaluation_interval: 1m
tests:
  - name: 'Watchdog: always'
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
  - name: 'PrometheusConfigReloadFailed: the last one is refused'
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
  - name: 'PrometheusConfigReloadFailed: it is in effect'
    interval: 1m
    input_series:
      - {series: 'prometheus_config_last_reload_successful{job="prometheus", instance="monitor1"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: PrometheusConfigReloadFailed, exp_alerts: []}
  - name: 'PrometheusRuleFailures: a group fails again and again'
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
  - name: 'PrometheusRuleFailures: it failed once, before'
    interval: 1m
    input_series:
      - series: >-
          prometheus_rule_evaluation_failures_total{job="prometheus", instance="monitor1", rule_group="/etc/prometheus/rules/redis.yml;redis"}
        values: '4x30'
    alert_rule_test:
      - {eval_time: 20m, alertname: PrometheusRuleFailures, exp_alerts: []}
  - name: 'PrometheusNotificationsFailing: refused'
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
  - name: 'PrometheusNotificationsFailing: dropped'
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
  - name: 'PrometheusNotificationsFailing: none'
    interval: 1m
    input_series:
      - series: 'prometheus_notifications_errors_total{job="prometheus", instance="monitor1", alertmanager="http://127.0.0.1:9093/api/v2/alerts"}'
        values: '5x30'
      - {series: 'prometheus_notifications_dropped_total{job="prometheus", instance="monitor1"}', values: '5x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: PrometheusNotificationsFailing, exp_alerts: []}
  - name: 'PrometheusNoAlertmanager: none is known'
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
  - name: 'PrometheusNoAlertmanager: one is known'
    interval: 1m
    input_series:
      - {series: 'prometheus_notifications_alertmanagers_discovered{job="prometheus", instance="monitor1"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: PrometheusNoAlertmanager, exp_alerts: []}
  - name: 'AlertmanagerDown: no answer'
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
  - name: 'AlertmanagerDown: it answers'
    interval: 1m
    input_series:
      - {series: 'up{job="alertmanager", instance="monitor1"}', values: '1x30'}
      - {series: 'up{job="node", instance="redis1"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: AlertmanagerDown, exp_alerts: []}
  - name: 'AlertmanagerConfigReloadFailed: the last one is refused'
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
  - name: 'AlertmanagerConfigReloadFailed: it is in effect'
    interval: 1m
    input_series:
      - {series: 'alertmanager_config_last_reload_successful{job="alertmanager", instance="monitor1"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: AlertmanagerConfigReloadFailed, exp_alerts: []}
  - name: 'AlertmanagerNotificationsFailing: a receiver refuses'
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
  - name: 'AlertmanagerNotificationsFailing: it did, before'
    interval: 1m
    input_series:
      - {series: 'alertmanager_notifications_failed_total{job="alertmanager", instance="monitor1", integration="webhook"}', values: '5x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: AlertmanagerNotificationsFailing, exp_alerts: []}
