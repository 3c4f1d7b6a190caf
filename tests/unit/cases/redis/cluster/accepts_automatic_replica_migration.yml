# Redis moves a spare replica to a primary that has lost its last replica.
want: {nodes: [r1, r2, r3, r4, r5, r6, r7]}
servers:
  r7: {of: r2, machine: m4}
steps: []
