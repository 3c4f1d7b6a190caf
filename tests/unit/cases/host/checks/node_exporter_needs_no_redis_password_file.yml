watched:
  a: {fallback: 10.0.0.5, node: true, found: {missing_prerequisites: [/etc/cistern/cistern-exporter.password]}}
