watched:
  a: {fallback: 10.0.0.5, node: true, found: {lacks: [/etc/cistern/cistern-exporter.password]}}
