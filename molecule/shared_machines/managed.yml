# Hands the operator's Prometheus to Cistern.
monitoring:
  hosts:
    watch1:
