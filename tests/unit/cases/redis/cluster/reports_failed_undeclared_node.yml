unknown_nodes: [[r7, 192.0.2.7 6379, true]]
servers:
  r7: {up: false, of: r1}
steps: []
