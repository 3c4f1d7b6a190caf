# Adds Prometheus to migration.yml.
all:
  vars:
    cistern_monitoring: true
monitoring:
  hosts:
    cache3:
