---
# Alert receivers, in Alertmanager syntax. Keep the mail server's password, if any, in group_vars/all/vault.yml.
monitoring_retention: 90d
monitoring_receivers:
  - name: operators
    email_configs:
      - {to: operators@example.com, from: alerts@example.com, smarthost: mail.example.com:587, require_tls: true, send_resolved: true}
