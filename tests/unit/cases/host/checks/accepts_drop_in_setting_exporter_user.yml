# Cistern does not set the user of this unit.
watched:
  a:
    fallback: 10.0.0.1
    found: {overrides: {prometheus-node-exporter.service: {user: [{path: /etc/o.conf, value: bob}]}}}
