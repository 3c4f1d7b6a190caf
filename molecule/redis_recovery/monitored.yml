# Adds Prometheus to migration.yml. The drill does not use it.
all:
  vars:
    cistern_monitoring: true
monitoring:
  hosts:
    cache3:
