spec: {target: r1}
steps: []
