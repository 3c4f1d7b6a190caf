watched:
  a:
    fallback: 10.0.0.5
    instance: true
    found: {missing_prerequisites: [/etc/cistern/cistern-exporter.password]}
errors:
  - [HOST_PREREQUISITE_MISSING, a, /etc/cistern/cistern-exporter.password, cistern.core.redis]
