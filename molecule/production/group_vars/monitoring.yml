monitoring_receivers:
  - name: operators
    email_configs:
      - {to: operators@example.com, from: alerts@example.com, smarthost: 127.0.0.1:587, require_tls: true, send_resolved: true}
