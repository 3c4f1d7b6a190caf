# promtool tests for the rules in proxy.yml. Run them with `make alerts`.
rule_files:
  - ../../roles/monitoring/files/rules/proxy.yml
evaluation_interval: 1m
tests:
  - name: 'ProxyDown: fires for the proxy that stays down'
    interval: 1m
    input_series:
      - {series: 'up{job="proxy", instance="app1", service="redis"}', values: '1 0x10'}
      - {series: 'up{job="proxy", instance="app1", service="citus"}', values: '1 0 1x10'}
      - {series: 'up{job="node", instance="app1"}', values: '0x10'}
    alert_rule_test:
      - {eval_time: 1m, alertname: ProxyDown, exp_alerts: []}
      - eval_time: 2m
        alertname: ProxyDown
        exp_alerts:
          - exp_labels: {instance: app1, job: proxy, service: redis, severity: critical}
            exp_annotations: {values: '<app1><redis>'}
  - name: 'ProxyNoPrimary: fires for each deployment that has no primary, but not for a failover or before a promotion'
    interval: 1m
    input_series:
      - {series: 'haproxy_backend_active_servers{job="proxy", instance="app1", service="redis", proxy="cache:primary:a"}', values: '1 0x10'}
      - {series: 'haproxy_backend_active_servers{job="proxy", instance="app1", service="redis", proxy="cache:primary:b"}', values: '0x11'}
      - {series: 'haproxy_backend_active_servers{job="proxy", instance="app1", service="redis", proxy="cache:votes:a"}', values: '3x11'}
      - {series: 'haproxy_backend_active_servers{job="proxy", instance="app1", service="redis", proxy="jobs:primary:a"}', values: '1 0x10'}
      - {series: 'haproxy_backend_active_servers{job="proxy", instance="app1", service="redis", proxy="jobs:primary:b"}', values: '0 0 1x9'}
      - {series: 'haproxy_backend_active_servers{job="proxy", instance="app1", service="redis", proxy="standby:primary:a"}', values: '0x11'}
      - {series: 'deployment:redis_follower_replicas:count{deployment="standby"}', values: '2x11'}
      - {series: 'haproxy_backend_active_servers{job="proxy", instance="app1", service="citus", proxy="citus:primary"}', values: '1 0x10'}
    alert_rule_test:
      - {eval_time: 1m, alertname: ProxyNoPrimary, exp_alerts: []}
      - eval_time: 2m
        alertname: ProxyNoPrimary
        exp_alerts:
          - exp_labels: {instance: app1, service: redis, deployment: cache, severity: critical}
            exp_annotations: {values: '<cache><app1><redis>'}
          - exp_labels: {instance: app1, service: citus, deployment: citus, severity: critical}
            exp_annotations: {values: '<citus><app1><citus>'}
