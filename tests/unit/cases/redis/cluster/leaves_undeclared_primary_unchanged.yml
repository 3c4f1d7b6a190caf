# It keeps its slots and its replica.
unknown_nodes: [[r3, 192.0.2.3 6379, false, 10923-16383]]
want: {nodes: [r1, r2, r4, r5, r6]}
steps: []
