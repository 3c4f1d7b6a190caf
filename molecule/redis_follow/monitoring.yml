# Adds Prometheus, which the drill does not use.
all:
  vars:
    cistern_monitoring: true
monitoring:
  hosts:
    cache3:
